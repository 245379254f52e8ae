import { readFileSync, statSync } from 'node:fs'
import { basename } from 'node:path'
import { decodeText } from '../../../shared/src/encoding.ts'

type ErrorClass = new (message: string) => Error

/** Caches parsed text files. A file is read again when its modification time changes. */
export class FileCache<Content> {
  readonly #parse: (text: string, file: string) => Content
  readonly #ReadError: ErrorClass
  readonly #entries = new Map<string, { modified: number; content: Content }>()

  /**
   * Creates an empty cache.
   *
   * @param ReadError the class of the error that is thrown if a file cannot be read.
   * @param parse receives the text of a file and its base name.
   */
  constructor(ReadError: ErrorClass, parse: (text: string, file: string) => Content) {
    this.#ReadError = ReadError
    this.#parse = parse
  }

  get(file: string): Content {
    const { modified, text } = this.#read(file)
    const cached = this.#entries.get(file)
    if (text === null && cached) return cached.content
    const content = this.#parse(text ?? '', basename(file))
    this.#entries.set(file, { modified, content })
    return content
  }

  /** Reads a file. `text` is null if the cached entry is still current. */
  #read(file: string): { modified: number; text: string | null } {
    try {
      const modified = statSync(file).mtimeMs
      const isCurrent = this.#entries.get(file)?.modified === modified
      return { modified, text: isCurrent ? null : decodeText(readFileSync(file)) }
    } catch (error) {
      throw new this.#ReadError(`${file} cannot be read: ${error instanceof Error ? error.message : error}`)
    }
  }
}
