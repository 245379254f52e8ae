// A link to engines on another machine, over the system's ssh. If this package is installed there,
// `czmq-engine --stdio` acts as the host. If only Python is installed, runtime/host.py is sent over and run
// instead. Both use the same protocol.

import { readdirSync, readFileSync } from 'node:fs'
import { runtime } from '../host/command.ts'
import type { EngineOptions } from '../host/options.ts'
import { ownVersion } from '../host/version.ts'
import { type Greeting, GreetingReader } from '../message/greeting.ts'
import {
  ANSWERS,
  type DeathBody,
  type EngineInfo,
  type Incoming,
  KIND,
  type Outgoing,
  TASKS,
} from '../message/message.ts'
import type { Link, Receiver } from './link.ts'
import { nameOfHost, type SshSettings, sshArguments } from './ssh-command.ts'
import { connectProblem, versionProblem } from './ssh-problem.ts'
import { SshProcess } from './ssh-process.ts'
import { StreamLink } from './stream-link.ts'

/** The machine to connect to, and the kind of engines to run on it. */
export interface SshTarget {
  host: string
  language: 'node' | 'python'
  /** The interpreter. */
  command?: string | undefined
  settings: SshSettings
}

/** A connection to a host that is ready to start engines. */
export interface SshConnection {
  /** The remote machine's name, as the program specified it. */
  host: string
  /** The number of CPU cores on the remote machine. */
  processors: number
  process: SshProcess
}

const LONGEST_START = 30_000
const PYTHON = 'python'

/** @throws Error that quotes ssh's output and suggests a fix */
export async function connect(target: SshTarget): Promise<SshConnection> {
  const { host, language, settings } = target
  const process = new SshProcess(settings.command ?? 'ssh', sshArguments(host, language, settings.args ?? []))
  if (language === 'python') process.write([`${target.command ?? ''}\n`])
  const { version, processors } = await greetingOf(process, target)
  if (version === PYTHON) process.write(pythonSources())
  else if (!isCompatible(version)) {
    await process.end()
    throw versionProblem(host, version, ownVersion())
  }
  return { host: nameOfHost(host), processors, process }
}

async function greetingOf(process: SshProcess, target: SshTarget): Promise<Greeting> {
  const { timeout = LONGEST_START } = target.settings
  const reader = new GreetingReader()
  let isLate = false
  const deadline = setTimeout(() => {
    isLate = true
    process.kill()
  }, timeout)
  const greeted = new Promise<Greeting>((resolve) => {
    process.receive = (piece) => {
      const greeting = reader.read(piece)
      if (greeting !== null) resolve(greeting)
    }
  })
  const ended = process.ended.then((end) => {
    throw connectProblem(target, { ...end, stray: reader.stray, lateAfter: isLate ? timeout : null })
  })
  return Promise.race([greeted, ended]).finally(() => clearTimeout(deadline))
}

/**
 * Returns the Python sources to send: the size and content of host.py, then the engine's files in the format
 * that `read_files` in host.py expects.
 */
function pythonSources(): (string | Buffer)[] {
  const host = readFileSync(runtime('host.py'))
  const modules = readdirSync(runtime('czmq_engine')).filter((name) => name.endsWith('.py'))
  const files = ['engine.py', ...modules.map((name) => `czmq_engine/${name}`)].flatMap((name) => {
    const source = readFileSync(runtime(name))
    return [`${source.length} ${name}\n`, source]
  })
  return [`${host.length}\n`, host, ...files, '\n']
}

/** Versions that differ only in their patch number use the same protocol. */
function isCompatible(version: string): boolean {
  const minor = (full: string) => full.split('.', 2).join('.')
  return minor(version) === minor(ownVersion())
}

export class SshLink implements Link {
  readonly host: string
  readonly #process: SshProcess
  readonly #stream: StreamLink
  readonly #receive: Receiver
  readonly #engines = new Set<number>()
  /**
   * Maps each expected message to its engine. The key is the task number for a reply, or the negated engine
   * number for READY or DIED.
   */
  readonly #awaited = new Map<number, number>()

  /** @param receive called with each message from the engines */
  constructor({ host, process }: SshConnection, receive: Receiver) {
    this.host = host
    this.#process = process
    this.#receive = receive
    this.#stream = new StreamLink(
      (pieces) => process.write(pieces),
      (message) => this.#arrived(message),
    )
    process.receive = (piece) => this.#read(piece)
    void process.ended.then(({ words }) => this.#lost(words))
  }

  start(options: EngineOptions): number {
    const engine = this.#stream.start(options)
    this.#engines.add(engine)
    this.#await(-engine, engine)
    return engine
  }

  send(message: Outgoing): void {
    if (TASKS.has(message.kind)) this.#await(message.task, message.engine ?? 0)
    else if (message.kind === KIND.RESTART) this.#await(-(message.engine ?? 0), message.engine ?? 0)
    this.#stream.send(message)
  }

  /** Stops an engine, and closes the connection after the last one. */
  async stop(engine: number): Promise<void> {
    this.#await(-engine, engine)
    await this.#stream.stop(engine)
    if (this.#engines.size === 0) await this.#process.end()
  }

  #read(piece: Buffer): void {
    try {
      this.#stream.read(piece)
    } catch (error) {
      this.#process.kill()
      this.#lost(String(error))
    }
  }

  #lost(words: string): void {
    this.#stream.lost(`The connection to ${this.host} was lost${words && `: ${words}`}`)
  }

  #arrived(message: Incoming): void {
    if (ANSWERS.has(message.kind)) this.#settle(message.task)
    else if (message.kind === KIND.READY) this.#ready(message)
    else if (message.kind === KIND.DIED) this.#died(message)
    this.#receive(message)
  }

  /** Replaces `host` in READY with the name that the program uses, so that `where({ host })` matches it. */
  #ready(message: Incoming): void {
    this.#settle(-message.engine)
    const info = JSON.parse(String(message.frames[0])) as EngineInfo
    message.frames = [Buffer.from(JSON.stringify({ ...info, host: this.host }))]
  }

  #died({ engine, frames }: Incoming): void {
    for (const [awaited, from] of this.#awaited) if (from === engine) this.#awaited.delete(awaited)
    const { final } = JSON.parse(String(frames[0])) as DeathBody
    if (!final) {
      this.#await(-engine, engine)
      return
    }
    this.#engines.delete(engine)
    if (this.#engines.size === 0) void this.#process.end()
    else this.#settle(-engine)
  }

  #await(what: number, engine: number): void {
    if (this.#awaited.size === 0) this.#process.hold(true)
    this.#awaited.set(what, engine)
  }

  #settle(what: number): void {
    this.#awaited.delete(what)
    if (this.#awaited.size === 0) this.#process.hold(false)
  }
}
