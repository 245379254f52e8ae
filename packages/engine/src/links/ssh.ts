// The way to the engines of another machine by the system's ssh. Where this package is installed, `czmq-engine --stdio` serves them; where
// only Python is, the source of runtime/host.py does, which is sent there first. Both speak alike.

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

/** What must be known of engines before they are started. */
export interface SshTarget {
  host: string
  language: 'node' | 'python'
  /** The interpreter. */
  command?: string | undefined
  settings: SshSettings
}

/** A host that waits for its program. */
export interface SshConnection {
  /** The name of the other machine, as the program knows it. */
  host: string
  /** How many it has. */
  processors: number
  process: SshProcess
}

const LONGEST_START = 30_000
const PYTHON = 'python'

/** @throws Error with what ssh says, and what helps */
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

/** The host after its size, then the files of the engine as `read_files` of host.py reads them. */
function pythonSources(): (string | Buffer)[] {
  const host = readFileSync(runtime('host.py'))
  const modules = readdirSync(runtime('czmq_engine')).filter((name) => name.endsWith('.py'))
  const files = ['engine.py', ...modules.map((name) => `czmq_engine/${name}`)].flatMap((name) => {
    const source = readFileSync(runtime(name))
    return [`${source.length} ${name}\n`, source]
  })
  return [`${host.length}\n`, host, ...files, '\n']
}

/** Versions that differ in their last number speak alike. */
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
  /** What is to come, with its engine: answers, by the number of their task, and news of an engine, by its number below 0. */
  readonly #awaited = new Map<number, number>()

  /** @param receive gets what the engines say */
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

  /** The connection ends with the last engine. */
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

  /** Engines are found by the name that the program has for their host. */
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
