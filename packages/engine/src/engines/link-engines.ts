// Routes the messages that arrive on a link to the engines that they belong to.

import type { Link } from '../links/link.ts'
import { ANSWERS, type DeathBody, type Incoming, KIND, type ReadyBody, SINCE } from '../message/message.ts'
import { EngineQueue, type QueueSettings } from '../schedule/engine-queue.ts'
import { olderHost } from '../schedule/task-error.ts'
import { type Output, Printing } from './printing.ts'

interface Member {
  readonly name: string
  readonly link: Link
  readonly settings: QueueSettings
  /** Null until the engine is ready. */
  engineQueue: EngineQueue | null
  printing: Printing | null
  ready(engineQueue: Promise<EngineQueue>): void
  failed(death: DeathBody): void
}

/** The last number used for each name prefix, which keeps engine names unique in this process. */
const numbers: Record<string, number> = {}

export class LinkEngines {
  readonly #output: Output
  readonly #members = new Map<number, Member>()

  constructor(output: Output) {
    this.#output = output
  }

  /**
   * Waits for a started engine to become ready. Rejects if its setup fails, or if it exits first (the error
   * then includes its stderr).
   *
   * @param number the link's number for the engine
   */
  join(link: Link, number: number, language: string, settings: QueueSettings): Promise<EngineQueue> {
    const kind = link.host === undefined ? language : `${link.host}-${language}`
    numbers[kind] = (numbers[kind] ?? 0) + 1
    const name = `${kind}-${numbers[kind]}`
    return new Promise((resolve, reject) => {
      const member: Member = {
        ...{ name, link, settings, engineQueue: null, printing: null, ready: resolve },
        failed: (death) => reject(startError(language, death)),
      }
      this.#members.set(number, member)
    })
  }

  /** Routes the messages of a successor process to the engine that it belongs to. */
  addSuccessor(number: number, successor: number): void {
    const member = this.#members.get(number)
    if (member !== undefined) this.#members.set(successor, member)
  }

  receive(message: Incoming): void {
    const member = this.#members.get(message.engine)
    if (member === undefined) return
    if (member.engineQueue === null) this.#start(member, message)
    else if (message.kind === KIND.OUTPUT) print(member, message)
    else {
      if (ANSWERS.has(message.kind)) member.printing?.ended(message.task)
      member.engineQueue.receive(message)
      if (message.kind === KIND.DIED) this.#ended(member, message)
    }
  }

  #start(member: Member, message: Incoming): void {
    if (message.kind === KIND.DIED) {
      this.#members.delete(message.engine)
      member.failed(JSON.parse(String(message.frames[0])) as DeathBody)
    } else if (message.kind === KIND.READY) {
      const info = JSON.parse(String(message.frames[0])) as ReadyBody
      member.engineQueue = new EngineQueue(member.link, message.engine, member.name, info, member.settings)
      member.printing = new Printing(member.engineQueue, this.#output)
      member.ready(prepared(member.engineQueue, member.settings))
    }
  }

  #ended({ printing, engineQueue }: Member, { engine, frames }: Incoming): void {
    if (engine === engineQueue?.number) printing?.end()
    if ((JSON.parse(String(frames[0])) as DeathBody).final) this.#members.delete(engine)
  }
}

async function prepared(engineQueue: EngineQueue, settings: QueueSettings): Promise<EngineQueue> {
  const feature = (['setup', 'maxTasks', 'maxMemory'] as const).find((name) => settings[name] !== undefined)
  if (feature !== undefined && engineQueue.protocol < SINCE.uses) throw olderHost(engineQueue.name, feature)
  const binding = settings.setup?.uses.binding
  if (binding && engineQueue.protocol < binding.protocol) throw olderHost(engineQueue.name, binding.feature)
  await engineQueue.start()
  return engineQueue
}

function print({ printing }: Member, { task, frames }: Incoming): void {
  const [stream, text] = JSON.parse(String(frames[0])) as ['stdout' | 'stderr', string]
  printing?.add(task, stream, text)
}

function startError(language: string, { problem, output, exitCode, signal }: DeathBody): Error {
  if (problem !== undefined) return new Error(problem)
  const how = signal === null ? `ended with exit code ${exitCode}` : `was ended by ${signal}`
  return new Error(`An engine for ${language} ${how} before it was ready${output ? `:\n${output}` : ''}`)
}
