import { existsSync, linkSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Certificate } from '../../../src/index.ts'
import type { ClientName, Setup } from './scope.ts'

export type Name = ClientName | 'server'

const CLIENTS: ClientName[] = ['ada', 'eve']
const NAMES: Name[] = [...CLIENTS, 'server']

/** The keys and passwords of one run. They are in a folder, so that a sender in another process can use them. */
export class Credentials {
  readonly folder: string
  readonly certificates: Record<Name, Certificate>
  readonly #setup: Setup

  private constructor(setup: Setup, folder: string, certificates: Record<Name, Certificate>) {
    this.#setup = setup
    this.folder = folder
    this.certificates = certificates
  }

  static async create(setup: Setup, folder: string): Promise<Credentials> {
    for (const name of NAMES) await Certificate.generate().save(join(folder, name))
    return Credentials.load(setup, folder)
  }

  static async load(setup: Setup, folder: string): Promise<Credentials> {
    const load = (name: Name) => Certificate.load(join(folder, name))
    const certificates = { ada: await load('ada'), eve: await load('eve'), server: await load('server') }
    return new Credentials(setup, folder, certificates)
  }

  userIdOf(name: Name): string {
    return { CURVE: this.certificates[name].publicKey, PLAIN: name, NULL: '' }[this.#setup.mechanism]
  }

  keysOf(domain: string, names: ClientName[]): string | string[] {
    return this.#setup.extra === 'files'
      ? join(this.folder, domain)
      : names.map((name) => this.userIdOf(name))
  }

  passwordsOf(domain: string, names: ClientName[]): string | Map<string, string> {
    if (this.#setup.extra === 'files') return join(this.folder, domain)
    return new Map(names.map((name) => [name, passwordOf(name)]))
  }

  /** Makes the directory of keys or the password file of a domain list these clients. */
  writeFiles(domain: string, names: ClientName[]): void {
    const path = join(this.folder, domain)
    if (this.#setup.mechanism === 'PLAIN') {
      writeFileSync(`${path}.new`, names.map((name) => `${name}=${passwordOf(name)}\n`).join(''), {
        mode: 0o600,
      })
      renameSync(`${path}.new`, path)
      return
    }
    mkdirSync(path, { recursive: true })
    for (const name of CLIENTS) {
      if (!names.includes(name)) rmSync(join(path, name), { force: true })
      else if (!existsSync(join(path, name))) linkSync(join(this.folder, name), join(path, name))
    }
  }
}

export function passwordOf(name: Name): string {
  return `secret of ${name}`
}
