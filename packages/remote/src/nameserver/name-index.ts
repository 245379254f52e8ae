/** An inverted index from words, such as interfaces or tags, to services. A lookup takes constant time. */
export class NameIndex {
  readonly #services = new Map<string, Set<string>>()
  readonly #words = new Map<string, readonly string[]>()

  words(): Iterable<string> {
    return this.#services.keys()
  }

  /** Returns the services that have a word. */
  find(word: string): ReadonlySet<string> {
    return this.#services.get(word) ?? new Set()
  }

  /** Replaces the words of a service. An empty list removes the service. */
  set(service: string, words: readonly string[]): void {
    const oldWords = this.#words.get(service) ?? []
    const newWords = new Set(words)
    for (const each of oldWords) if (!newWords.has(each)) this.#remove(service, each)
    for (const each of newWords) this.#add(service, each)
    if (newWords.size > 0) this.#words.set(service, words)
    else this.#words.delete(service)
  }

  #add(service: string, word: string): void {
    const services = this.#services.get(word)
    if (services) services.add(service)
    else this.#services.set(word, new Set([service]))
  }

  #remove(service: string, word: string): void {
    const services = this.#services.get(word)
    services?.delete(service)
    if (services?.size === 0) this.#services.delete(word)
  }
}
