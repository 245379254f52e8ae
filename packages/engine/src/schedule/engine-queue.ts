// What one engine does: which jobs it has, when it gets the next, and what becomes of them.

import { PatientTimer } from '../host/patient-timer.ts'
import type { Link } from '../links/link.ts'
import { type DeathBody, type EngineInfo, type ErrorBody, type Incoming, KIND } from '../message/message.ts'
import type { KnownFunction } from '../tasks/known.ts'
import { EngineDied } from './errors.ts'
import { Introductions } from './introductions.ts'
import { onAbort } from './on-abort.ts'
import { Statistics } from './statistics.ts'
import { abortReason, timeoutError, withCause } from './stop-reasons.ts'

/** What is sent to an engine as one message, and has one answer: a task, or a list of items. */
export interface Job {
  readonly kind: number
  /** How errors name it. */
  readonly name: string
  readonly body: string
  readonly frames: readonly Uint8Array[]
  /** The function that it calls. */
  readonly uses: KnownFunction | null
  /** Milliseconds that it will probably take; Infinity if nobody knows. */
  readonly expected: number
  /** Milliseconds that it may run. */
  readonly timeout: number | undefined
  /** An answer: VALUE, VALUES or ERROR. */
  answered(message: Incoming, engineQueue: EngineQueue): void
  report(message: Incoming): void
  /** It was stopped, as was wanted. */
  stopped(reason: unknown, engineQueue: EngineQueue): void
  /** Its engine has died, and it may have begun. */
  died(death: Omit<DeathBody, 'begun'>, engineQueue: EngineQueue): void
  /** Its engine has died before it began, so another one can have it. */
  returned(): void
}

/** Something that has jobs for engines. */
export interface Work {
  /** Milliseconds of work that an engine is given in advance. */
  readonly ahead: number
  /** The next job for an engine, or null if there is none at present. */
  next(engineQueue: EngineQueue): Job | null
  /** An engine takes no more jobs. What none of the others can do has failed. */
  left(): void
}

/** A job that was sent. */
interface Sent {
  readonly job: Job
  /** Why it is no longer wanted. */
  reason: { error: unknown } | null
  timer: PatientTimer | null
  /** Somebody has asked for an interrupt of whatever runs, when it was here already. */
  isExposed: boolean
}

/** Jobs that an engine has at once, however short they are. */
const MOST = 512

/** Why an engine has died that the program has ended. */
const CLOSED = 'It was closed before the task finished: await results before close()'

/** What a timer of Node.js can wait. */
const LONGEST_TIMER = 2 ** 31 - 1

/** Tasks of all engines have different numbers. */
let lastTask = 0

export class EngineQueue {
  readonly number: number
  readonly name: string
  readonly concurrency: number
  readonly language: 'node' | 'python'
  readonly statistics: Statistics = new Statistics()
  info: EngineInfo
  readonly #link: Link
  readonly #sent = new Map<number, Sent>()
  readonly #works = new Set<Work>()
  readonly #introductions = new Introductions()
  /** Why it is gone, unless it was closed. */
  loss: EngineDied | null = null
  #isClosing = false
  #load = 0
  #isReady = true
  #isGone = false
  /** Those who wait until it has nothing to do. */
  readonly #awaited: (() => void)[] = []
  /** Those who wait for its new process. */
  readonly #restarts: { resolve(): void; reject(reason: unknown): void }[] = []

  constructor(link: Link, number: number, name: string, info: EngineInfo, concurrency: number) {
    this.#link = link
    this.number = number
    this.name = name
    this.info = info
    this.language = info.language as 'node' | 'python'
    this.concurrency = concurrency
  }

  get isGone(): boolean {
    return this.#isGone
  }

  /** Milliseconds that its jobs will probably take. */
  get load(): number {
    return this.#load
  }

  get pending(): number {
    return this.#sent.size
  }

  /** From now on the engine takes jobs of this work, in turn with those of others. */
  join(work: Work): void {
    this.#works.add(work)
  }

  leave(work: Work): void {
    this.#works.delete(work)
  }

  /** Asks for jobs as long as there is room. Called when there may be new ones. */
  offer(): void {
    if (!this.#isReady || this.#isGone || this.#sent.size >= MOST) return
    let refused = 0
    while (refused < this.#works.size) {
      const [work] = this.#works
      if (work === undefined) return
      // Each has its turn
      this.#works.delete(work)
      this.#works.add(work)
      const job = this.#hasRoom(work.ahead) ? work.next(this) : null
      if (job === null) refused++
      else {
        refused = 0
        this.#send(job)
      }
    }
  }

  #hasRoom(ahead: number): boolean {
    const { size } = this.#sent
    return size < this.concurrency || (size < MOST && this.#load < ahead * this.concurrency)
  }

  #send(job: Job): void {
    const task = ++lastTask
    if (job.uses !== null)
      for (const message of this.#introductions.messagesFor(job.uses))
        this.#link.send({ ...message, engine: this.number })
    this.#load += job.expected
    this.#sent.set(task, { job, reason: null, timer: null, isExposed: false })
    this.#link.send({ kind: job.kind, task, body: job.body, frames: job.frames, engine: this.number })
    if (job.timeout !== undefined) this.#watch()
  }

  /** Starts the clocks of jobs that run now: what they have waited does not count. */
  #watch(): void {
    let running = this.concurrency
    for (const [task, sent] of this.#sent) {
      if (running-- === 0) return
      const { timeout } = sent.job
      if (timeout === undefined || timeout > LONGEST_TIMER || sent.timer !== null) continue
      sent.timer = new PatientTimer(timeout, () => this.#stop(task, sent, timeoutError(timeout)))
    }
  }

  /** Stops a job that is no longer wanted. It is told when it has ended. */
  stop(job: Job, error: unknown): void {
    for (const [task, sent] of this.#sent) if (sent.job === job) this.#stop(task, sent, error)
  }

  #stop(task: number, sent: Sent, error: unknown): void {
    if (sent.reason !== null) return
    sent.reason = { error }
    this.#link.send({ kind: KIND.CANCEL, task, body: 'null', engine: this.number })
  }

  /** Interrupts what runs, whoever wants it. */
  interrupt(): void {
    if (this.#sent.size === 0) return
    for (const sent of this.#sent.values()) sent.isExposed = true
    this.#link.send({ kind: KIND.INTERRUPT, task: 0, body: 'null', engine: this.number })
  }

  /** While its process is replaced, there may be jobs that wait for the new one. */
  get #isIdle(): boolean {
    return this.#sent.size === 0 && (this.#isReady || this.#isGone)
  }

  /** Resolves when it has nothing to do. */
  idle(signal?: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      if (signal?.aborted) return reject(abortReason(signal))
      if (this.#isIdle) return resolve()
      const forget = signal && onAbort(signal, () => reject(abortReason(signal)))
      this.#awaited.push(() => {
        forget?.()
        resolve()
      })
    })
  }

  #tellIdle(): void {
    if (this.#awaited.length === 0 || !this.#isIdle) return
    for (const resolve of this.#awaited.splice(0)) resolve()
  }

  /** How errors and lines name what a task does. */
  nameOf(task: number): string | undefined {
    return this.#sent.get(task)?.job.name
  }

  /** Resolves when the new process is ready. */
  restart(): Promise<void> {
    this.#link.send({ kind: KIND.RESTART, task: 0, body: 'null', engine: this.number })
    return new Promise((resolve, reject) => {
      this.#restarts.push({ resolve, reject })
    })
  }

  async close(): Promise<void> {
    this.#isClosing = true
    await this.#link.stop(this.number)
  }

  receive(message: Incoming): void {
    if (message.kind === KIND.REPORT) this.#sent.get(message.task)?.job.report(message)
    else if (message.kind === KIND.READY) this.#ready(JSON.parse(String(message.frames[0])))
    else if (message.kind === KIND.STATUS) this.statistics.memory = Number(String(message.frames[0]))
    else if (message.kind === KIND.DIED) this.#died(JSON.parse(String(message.frames[0])))
    else this.#answered(message)
  }

  #ready(info: EngineInfo): void {
    this.info = info
    this.#isReady = true
    for (const { resolve } of this.#restarts.splice(0)) resolve()
    this.offer()
    this.#tellIdle()
  }

  #answered(message: Incoming): void {
    const sent = this.#take(message.task)
    if (sent === undefined) return
    this.#settle(sent, message)
    this.#watch()
    this.offer()
    this.#tellIdle()
  }

  #settle({ job, reason, isExposed }: Sent, message: Incoming): void {
    if (reason !== null) {
      job.stopped(reason.error, this)
      return
    }
    if (!isExposed && message.kind === KIND.ERROR && this.#isStray(message)) {
      const problem = 'An interrupt for the previous task arrived too late, and ended this task'
      job.died({ signal: 'SIGINT', exitCode: null, output: '', final: false, problem }, this)
      return
    }
    job.answered(message, this)
  }

  /** Whether an interrupt for the task before has hit this one. */
  #isStray({ frames }: Incoming): boolean {
    return (JSON.parse(String(frames[0])) as ErrorBody).interrupted === true
  }

  #take(task: number): Sent | undefined {
    const sent = this.#sent.get(task)
    if (sent === undefined) return undefined
    this.#sent.delete(task)
    sent.timer?.clear()
    this.#load = this.#sent.size === 0 ? 0 : this.#load - sent.job.expected
    // Infinity less Infinity
    if (Number.isNaN(this.#load)) this.#load = this.#sumOfLoads()
    return sent
  }

  #sumOfLoads(): number {
    return [...this.#sent.values()].reduce((sum, { job }) => sum + job.expected, 0)
  }

  #died(cause: DeathBody): void {
    const death = this.#isClosing ? { problem: CLOSED, ...cause } : cause
    this.#isReady = false
    this.#isGone = death.final
    if (death.final && !this.#isClosing)
      this.loss = new EngineDied(death.begun === null ? 'its connection' : 'its start', this.name, death)
    this.#introductions.clear()
    if (!this.#isClosing && this.#restarts.length === 0) this.statistics.died++
    const begun = new Set(death.begun ?? this.#sent.keys())
    const jobs = [...this.#sent.keys()].map((task) => [task, this.#take(task)] as const)
    for (const [task, sent] of jobs.reverse()) if (sent) this.#bury(sent, begun.has(task), death)
    if (death.final) this.#leave(death)
    this.#tellIdle()
  }

  #leave(death: DeathBody): void {
    for (const work of [...this.#works]) work.left()
    for (const { reject } of this.#restarts.splice(0)) reject(new EngineDied('its restart', this.name, death))
  }

  #bury({ job, reason }: Sent, hasBegun: boolean, death: DeathBody): void {
    if (reason === null) {
      hasBegun ? job.died(death, this) : job.returned()
      return
    }
    const { error } = reason
    job.stopped(hasBegun ? withCause(error, new EngineDied(job.name, this.name, death)) : error, this)
  }
}
