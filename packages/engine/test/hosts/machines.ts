// Starts hosts, nameservers and programs for tests, and stops them after each test.

import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { Nameserver, type NameserverOptions } from '@czmq/remote'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { EngineService, type ServiceOptions } from '../../src/host/service.ts'
import { Engines, type FindOptions } from '../../src/index.ts'

/** The Node.js options for running TypeScript, which engines inherit. This loader is faster than tsx. */
export const TYPESCRIPT_FLAGS: readonly string[] = [
  '--import',
  join(import.meta.dirname, '../../../../scripts/test/loader.mjs'),
]
/** The built command. The tests start it often, and loading TypeScript would take most of their time. */
export const COMMAND = join(import.meta.dirname, '../../dist/cli/main.js')

/** A program that runs in a child process. */
export class Program {
  readonly process: ChildProcess
  readonly ended: Promise<number | null>
  out = ''
  err = ''

  constructor(file: string, args: readonly string[]) {
    const loader = file.endsWith('.ts') ? TYPESCRIPT_FLAGS : []
    this.process = spawn(process.execPath, [...loader, file, ...args], {
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    this.process.stdout?.on('data', (text) => {
      this.out += String(text)
    })
    this.process.stderr?.on('data', (text) => {
      this.err += String(text)
    })
    this.ended = once(this.process, 'close').then(([code]) => code as number | null)
  }

  /** Resolves when the program has printed a line, which shows that it is ready. */
  async ready(): Promise<this> {
    const lines = createInterface({ input: this.process.stdout as NodeJS.ReadableStream })
    const ended = this.ended.then(() => Promise.reject(new Error(`It has ended: ${this.err}`)))
    await Promise.race([once(lines, 'line'), ended])
    ended.catch(() => {})
    return this
  }

  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<number | null> {
    this.process.kill(signal)
    return this.ended
  }
}

export interface Machines {
  /** A folder for sockets and keys. */
  folder(): string
  nameserver(options?: Partial<NameserverOptions>): Promise<Nameserver>
  /** A host in this process. */
  host(options: Partial<ServiceOptions>): Promise<EngineService>
  /** The command `czmq-engine`. */
  command(...args: string[]): Program
  program(file: string, ...args: string[]): Program
  find(options: FindOptions): Promise<Engines>
  also<T extends { close(): unknown }>(made: T): T
}

/** Returns factories whose resources are closed after each test. */
export function useMachines(): Machines {
  let number = 0
  const closers: (() => unknown)[] = []
  const also = <T extends { close(): unknown }>(made: T): T => {
    closers.push(() => made.close())
    return made
  }
  afterEach(async () => {
    for (const close of closers.splice(0).reverse()) await close()
  })
  // After the hook above, so that the folder is removed once nothing uses it
  const folder = freshFolder()
  const program = (file: string, ...args: string[]) => {
    const made = new Program(file, args)
    closers.push(() => made.kill())
    return made
  }
  const address = () => `ipc://${folder()}/${++number}`
  return {
    folder,
    nameserver: async (options = {}) => also(await Nameserver.start({ address: address(), ...options })),
    host: async (options) => {
      const service = `/host/${++number}`
      const settings = { address: address(), count: 1, linger: 100, grace: 1000, service, ...options }
      const host = also(await EngineService.start(settings))
      if (options.nameserver !== undefined) await host.registered
      return host
    },
    command: (...args) => program(COMMAND, ...args),
    program,
    also,
    find: async (options) => also(await Engines.find({ connectTimeout: 50_000, ...options })),
  }
}
