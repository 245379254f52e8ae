import fs from 'node:fs'
import { dirname, join } from 'node:path'
import type { Random } from '../../helpers/random.ts'
import { type Entry, PEOPLE, type Person, type State } from './model.ts'

export const PASSWORDS = [
  'one',
  'correct horse',
  'a=b#c',
  'pä€ß',
  '%s"x',
  ' outer ',
  'x'.repeat(255),
] as const
const FILE_NAMES = ['one', 'two.key', 'team/one', 'a b é', '.hidden', 'one.old_secret'] as const

/**
 * Changes the certificate directories and password files, both on disk and in the model. Each method that
 * makes a change returns a line for the log.
 */
export class Files {
  readonly #home: string
  readonly #state: State
  readonly #random: Random
  #serial = 0

  constructor(home: string, state: State, random: Random) {
    this.#home = home
    this.#state = state
    this.#random = random
  }

  path(...names: string[]): string {
    return join(this.#home, ...names)
  }

  /** Returns a random person other than Eve, who is never on a list of allowed clients. */
  pickPerson(): Person {
    return this.#random.pick('ada', 'bob', 'cyd')
  }

  newEntry(): Exclude<Entry, 'damaged'> {
    return {
      person: this.pickPerson(),
      name: `${this.#random.pick('Zoë', 'a # b', "O'N")} ${this.#serial++}`,
    }
  }

  putKey(): string {
    const [folder, name] = [this.#random.pick('A', 'B'), this.#random.pick(...FILE_NAMES)]
    const entry = this.#random.chance(10) ? 'damaged' : this.newEntry()
    const files = this.#state.folders.get(folder) ?? new Map<string, Entry>()
    this.#state.folders.set(folder, files.set(name, entry))
    const content = entry === 'damaged' ? formatEntry(this.newEntry()).slice(0, -20) : formatEntry(entry)
    return `${folder}/${name} is ${JSON.stringify(entry)}, ${this.#write(this.path(folder, name), content)}`
  }

  removeKey(): string | null {
    const folder = this.#random.pick('A', 'B')
    const files = this.#state.folders.get(folder)
    const name = [...(files?.keys() ?? [])][this.#random.below(files?.size || 1)]
    if (name === undefined) return null
    files?.delete(name)
    fs.rmSync(this.path(folder, name))
    return `${folder}/${name} is removed`
  }

  /**
   * Removes a directory, and usually replaces it with a new directory or a symbolic link to a new directory.
   */
  replaceFolder(
    folder: string = this.#random.pick('A', 'B'),
    keepsMissing = this.#random.chance(25),
  ): string {
    if (this.#state.folders.delete(folder)) fs.renameSync(this.path(folder), this.#unusedPath())
    if (keepsMissing) return `${folder} is removed`
    const [fresh, entry] = [this.#unusedPath(), this.newEntry()]
    this.#write(join(fresh, 'one'), formatEntry(entry))
    if (this.#random.chance(50)) fs.symlinkSync(fresh, this.path(folder))
    else fs.renameSync(fresh, this.path(folder))
    this.#state.folders.set(folder, new Map([['one', entry]]))
    return `${folder} is replaced, and has ${JSON.stringify(entry)}`
  }

  putPassword(file: string = this.#random.pick('P', 'Q')): string {
    const lines = (this.#state.passwords.get(file) ?? []).filter(() => this.#random.chance(70))
    lines.push([this.pickPerson(), this.#random.pick(...PASSWORDS)])
    this.#state.passwords.set(file, lines)
    const content = `# users\n${lines.map((each) => `${each.join('=')}\n`).join('')}`
    return `${file} is ${JSON.stringify(lines)}, ${this.#write(this.path(file), content)}`
  }

  removePasswords(): string {
    const file = this.#random.pick('P', 'Q')
    this.#state.passwords.delete(file)
    fs.rmSync(this.path(file), { force: true })
    return `${file} is removed`
  }

  #write(path: string, content: string): string {
    const way = this.#random.pick('in place', 'by rename', 'with an old date', 'as a link')
    const written = way === 'in place' ? path : this.#unusedPath()
    fs.mkdirSync(dirname(path), { recursive: true })
    fs.writeFileSync(written, content, { mode: 0o600 })
    if (way === 'with an old date') fs.utimesSync(written, 1e9, 1e9)
    if (way === 'as a link') fs.symlinkSync(written, `${written}.link`)
    fs.renameSync(way === 'as a link' ? `${written}.link` : written, path)
    return way
  }

  #unusedPath(): string {
    return this.path(`unused${this.#serial++}`)
  }
}

function formatEntry({ person, name }: Exclude<Entry, 'damaged'>): string {
  return `metadata\n    name = "${name}"\ncurve\n    public-key = "${PEOPLE[person].publicKey}"\n`
}
