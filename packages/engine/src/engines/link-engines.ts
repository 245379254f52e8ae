// The engines of one link: each gets what is for it, from its start to its end.

import type { Link } from '../links/link.ts'
import { type DeathBody, type EngineInfo, type Incoming, KIND } from '../message/message.ts'
import { EngineQueue } from '../schedule/engine-queue.ts'
import { type Output, Printing } from './printing.ts'

interface Member {
  readonly name: string
  readonly concurrency: number
  /** Null until it is ready. */
  engineQueue: EngineQueue | null
  printing: Printing | null
  ready(engineQueue: EngineQueue): void
  failed(death: DeathBody): void
}

/** Engines of this process have different names. */
const numbers: Record<string, number> = {}

export class LinkEngines {
  readonly #output: Output
  readonly #members = new Map<number, Member>()

  constructor(output: Output) {
    this.#output = output
  }

  /**
   * Awaits an engine that was started.
   *
   * @param number by which the link knows it
   * @returns rejects with what it has written to stderr if it ends before it is ready
   */
  join(link: Link, number: number, language: string, concurrency: number): Promise<EngineQueue> {
    const kind = link.host === undefined ? language : `${link.host}-${language}`
    numbers[kind] = (numbers[kind] ?? 0) + 1
    const name = `${kind}-${numbers[kind]}`
    return new Promise((resolve, reject) => {
      const member: Member = {
        ...{ name, concurrency, engineQueue: null, printing: null, ready: resolve },
        failed: (death) => reject(startError(language, death)),
      }
      this.#members.set(number, member)
      this.#links.set(member, link)
    })
  }

  readonly #links = new WeakMap<Member, Link>()

  receive(message: Incoming): void {
    const member = this.#members.get(message.engine)
    if (member === undefined) return
    if (member.engineQueue === null) this.#start(member, message)
    else if (message.kind === KIND.OUTPUT) print(member, message)
    else {
      if (message.kind !== KIND.REPORT) member.printing?.ended(message.task)
      member.engineQueue.receive(message)
      if (message.kind === KIND.DIED) this.#ended(member, message)
    }
  }

  #start(member: Member, message: Incoming): void {
    const link = this.#links.get(member)
    if (message.kind === KIND.DIED) {
      this.#members.delete(message.engine)
      member.failed(JSON.parse(String(message.frames[0])) as DeathBody)
    } else if (message.kind === KIND.READY && link !== undefined) {
      const info = JSON.parse(String(message.frames[0])) as EngineInfo
      member.engineQueue = new EngineQueue(link, message.engine, member.name, info, member.concurrency)
      member.printing = new Printing(member.engineQueue, this.#output)
      member.ready(member.engineQueue)
    }
  }

  #ended({ printing, engineQueue }: Member, { engine }: Incoming): void {
    printing?.end()
    if (engineQueue?.isGone) this.#members.delete(engine)
  }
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
