// The scheduler for one engine: tracks its jobs, decides when to send more, and handles their outcomes.

import { type Spinner, spinnerFor } from '../common/spinner.ts'
import type { Link } from '../links/link.ts'
import {
  ANSWERS,
  type DeathBody,
  type EngineInfo,
  type Incoming,
  KIND,
  type ReadyBody,
  SINCE,
} from '../message/message.ts'
import type { KnownFunction } from '../tasks/known.ts'
import { EngineDied } from './errors.ts'
import { IdleWaiters } from './idle-waiters.ts'
import { Introductions } from './introductions.ts'
import type { Job as AnyJob, Work as AnyWork, Home } from './job.ts'
import { Lifetime, type Limits, warnOfOlderHost } from './lifetime.ts'
import { ProcessState, type Replacement } from './process-state.ts'
import { type Process, Processes } from './processes.ts'
import type { Sent } from './sent-jobs.ts'
import { settleAnswered, settleLost } from './settle.ts'
import { type Setup, SetupJob } from './setup.ts'
import { Statistics } from './statistics.ts'
import { Works } from './works.ts'

export type Job = AnyJob<EngineQueue>
export type Work = AnyWork<EngineQueue>

export interface QueueSettings extends Limits {
  concurrency: number
  setup?: Setup | undefined
  /** How many microseconds the program polls for a reply before it sleeps. */
  spin?: number | undefined
  /** Starts a successor process for the engine with this number, and returns the link's number for it. */
  startSuccessor(number: number): number
}

/** The maximum number of jobs in flight per engine, however short they are. */
const MOST = 512

export class EngineQueue {
  readonly name: string
  readonly concurrency: number
  readonly language: 'node' | 'python'
  readonly statistics: Statistics = new Statistics()
  readonly lifetime: Lifetime
  readonly protocol: number
  info: EngineInfo
  readonly #process: ProcessState
  readonly #processes: Processes<EngineQueue>
  readonly #startSuccessor: (number: number) => number
  readonly #link: Link
  readonly #setup: Setup | undefined
  readonly #works = new Works<EngineQueue>(this, {
    hasRoom: (ahead) => this.#hasRoom(ahead),
    send: (job) => this.#send(job),
  })
  readonly #introductions = new Introductions()
  readonly #spinner: Spinner | null
  /**
   * The engine is not idle while its process is being replaced, because jobs may be waiting for the new one.
   */
  readonly #idle = new IdleWaiters(() => this.pending === 0 && (this.#process.isReady || this.isGone))

  constructor(
    link: Link,
    number: number,
    name: string,
    { protocol = 1, ...info }: ReadyBody,
    settings: QueueSettings,
  ) {
    this.#link = link
    this.#process = new ProcessState(name)
    this.#startSuccessor = settings.startSuccessor
    this.name = name
    this.info = info
    this.protocol = protocol
    this.language = info.language as 'node' | 'python'
    this.concurrency = settings.concurrency
    this.lifetime = new Lifetime(settings)
    this.#setup = settings.setup
    this.#spinner = spinnerFor(settings.spin)
    this.#processes = new Processes(link, number, {
      concurrency: this.concurrency,
      mustLoad: ({ uses }) =>
        protocol >= SINCE.uses && uses !== null && this.#introductions.loading.has(uses.id),
    })
  }

  /** The jobs that were sent to the current process. */
  get #sent(): ReadonlyMap<number, Sent<EngineQueue>> {
    return this.#processes.current.jobs.all
  }

  /** Prepares the first process. Rejects if `setup` fails. */
  start(): Promise<void> {
    const ready = this.#process.whenReady()
    this.#prepare()
    return ready
  }

  /** The link's number for the current process. */
  get number(): number {
    return this.#processes.current.number
  }

  /** The current process, which owns any stream that is opened now. */
  get home(): Home {
    return this.#processes.current
  }

  get isGone(): boolean {
    return this.#process.isGone
  }

  get loss(): Error | null {
    return this.#process.loss
  }

  get replacement(): Replacement | null {
    return this.#process.replacement
  }

  /** The estimated run time of the engine's jobs, in milliseconds. */
  get load(): number {
    return this.#processes.current.jobs.load
  }

  /** The number of jobs, plus the open streams that will send more requests. */
  get commitments(): number {
    return this.#sent.size + this.home.streams
  }

  get pending(): number {
    return this.#processes.pending
  }

  /** Adds a source of jobs. The engine takes jobs from its sources in turn. */
  join(work: Work): void {
    this.#works.all.add(work)
  }

  leave(work: Work): void {
    this.#works.all.delete(work)
  }

  /** Pulls jobs while the engine has capacity. Called whenever new jobs may be available. */
  offer(): void {
    if (this.#processes.retired.size > 0) this.#serveRetired()
    if (!this.#process.isReady || this.#process.isClosing || this.#sent.size >= MOST) return
    const exceeded = this.#exceeded
    if (exceeded === null) this.#works.sendJobs()
    else this.#renew(`because of ${exceeded}`)
  }

  /**
   * Sends the stream requests for retired processes, which need not wait for the successor's setup or tasks.
   */
  #serveRetired(): void {
    this.#works.sendRequests((home) => home !== this.home && home.death === null)
  }

  /**
   * The limit that the process has reached, or null. Open streams postpone it if the process cannot be
   * retired.
   */
  get #exceeded(): keyof Limits | null {
    const { exceeded } = this.lifetime
    if (exceeded === null || this.home.streams === 0) return exceeded
    if (this.protocol >= SINCE.successors) return this.#processes.canRetire ? exceeded : null
    warnOfOlderHost(this.name, exceeded)
    return null
  }

  /** Replaces or retires the process, once its only jobs are stream requests. */
  #renew(reason: string): void {
    const home = this.#processes.current
    // Keep serving its streams, because a task may never end, or may wait for their reader
    if (home.jobs.hasTasks) this.#works.sendRequests((each) => each === home)
    else if (home.streams === 0) this.#replace(reason)
    else this.#retire(reason)
  }

  #retire(reason: string): void {
    this.#process.retired(reason)
    this.#processes.retire(this.#startSuccessor(this.number))
    this.#introductions.clear()
    this.lifetime.reset()
    this.#serveRetired()
  }

  /** Releases a process from one of its streams, which has ended. */
  release(home: Home): void {
    if (home.death !== null) return
    this.#processes.release(home)
    this.offer()
  }

  #hasRoom(ahead: number): boolean {
    const { size } = this.#sent
    if (this.#exceeded !== null) return false
    if (size < this.concurrency) return true
    return size < MOST && this.load < ahead * this.concurrency && !this.lifetime.watchesMemory
  }

  #send(job: Job): void {
    if (job.uses !== null)
      for (const message of this.#introductions.messagesFor(job.uses))
        this.#link.send({ ...message, engine: this.number })
    this.lifetime.count(job.calls)
    this.#process.hadCalls ||= job.kind === KIND.CALL
    this.#processes.send(job)
    this.#spinner?.begin()
  }

  /** Lets the engine release a function that no task will use again. */
  forget({ id }: KnownFunction): void {
    for (const message of this.#introductions.forget(id)) this.#link.send({ ...message, engine: this.number })
  }

  /** Asks the host to pause or resume reading the engine's output. */
  pause(isPaused: boolean): void {
    if (this.protocol < SINCE.uses || this.#process.isGone) return
    for (const { number } of this.#processes.all)
      this.#link.send({ kind: KIND.PAUSE, task: 0, body: String(isPaused), engine: number })
  }

  /** Cancels a job. The job is notified once it has stopped. */
  stop(job: Job, error: unknown): void {
    this.#processes.cancel(job, error)
  }

  /** Interrupts the running tasks, regardless of which caller started them. */
  interrupt(): void {
    for (const process of this.#processes.all)
      if (process !== this.home || this.#process.isReady) this.#processes.interrupt(process)
  }

  /** Resolves when the engine has finished all its jobs. */
  idle(signal?: AbortSignal): Promise<void> {
    return this.#idle.wait(signal)
  }

  /** Returns a task's name, for errors and output lines. */
  nameOf(task: number): string | undefined {
    return this.#processes.jobOf(task)?.name
  }

  /** Restarts the engine. Resolves when the new process is ready. */
  restart(): Promise<void> {
    this.#processes.stopRetired()
    // Do not restart a successor that is still starting: the host gives up on an engine whose first process
    // exits before READY
    if (!this.#processes.isStarting) this.#replace('by restart()')
    return this.#process.whenReady()
  }

  #replace(reason: string): void {
    this.#process.restarting(reason)
    this.#link.send({ kind: KIND.RESTART, task: 0, body: 'null', engine: this.number })
  }

  async close(): Promise<void> {
    this.#process.isClosing = true
    await Promise.all(this.#processes.all.map(({ number }) => this.#link.stop(number)))
  }

  receive(message: Incoming): void {
    const { kind, task, frames } = message
    const process = this.#processes.get(message.engine)
    if (ANSWERS.has(kind)) this.#answered(process, message)
    else if (kind === KIND.REPORT || kind === KIND.ITEM) process.jobs.all.get(task)?.job.report(message)
    else if (process !== this.home) {
      if (kind === KIND.DIED) this.#retiredDied(process, JSON.parse(String(frames[0])))
    } else if (kind === KIND.LOADED) this.#loaded(this.#sent.get(task)?.job.uses)
    else if (kind === KIND.READY) this.#started(JSON.parse(String(frames[0])))
    else if (kind === KIND.STATUS) this.#measured(Number(String(frames[0])))
    else if (kind === KIND.DIED) this.#died(process, JSON.parse(String(frames[0])))
  }

  #retiredDied(process: Process<EngineQueue>, cause: DeathBody): void {
    const death = this.#process.explained(cause)
    this.#processes.died(process, death)
    if (!death.final) this.statistics.died++
    settleLost(process.jobs.takeAll(), death, this)
    this.offer()
    this.#idle.check()
  }

  #measured(bytes: number): void {
    this.statistics.memory = bytes
    this.lifetime.checkSize(bytes, !this.#process.isReady && !this.#process.isEnding)
  }

  #loaded(uses: KnownFunction | null | undefined): void {
    if (uses) this.#introductions.loading.delete(uses.id)
    this.#processes.current.jobs.watch()
  }

  #started({ protocol: _, ...info }: ReadyBody): void {
    this.info = info
    this.#processes.isStarting = false
    this.#prepare()
  }

  #prepare(): void {
    if (this.#setup === undefined) this.#ready()
    else
      this.#send(
        new SetupJob(this.#setup, (error) => (error === null ? this.#ready() : this.#setupFailed(error))),
      )
  }

  #ready(): void {
    this.#process.ready()
    this.offer()
    this.#idle.check()
  }

  /** Replaces or closes a process whose setup failed, so that it never receives tasks. */
  #setupFailed(error: Error): void {
    if (this.#process.isEnding) return
    // Close asynchronously, because the host may be in the middle of reporting a death
    if (!this.#process.setupFailed(error)) queueMicrotask(() => void this.close())
    else if (!(error instanceof EngineDied)) this.#replace('after its setup failed')
  }

  #answered(process: Process<EngineQueue>, message: Incoming): void {
    const sent = process.jobs.take(message.task)
    if (sent === undefined) return
    this.#spinner?.end()
    if (this.#sent.size > 0) this.#spinner?.begin()
    if (this.#process.isReady && process === this.home) this.lifetime.measure(this.statistics.memory)
    settleAnswered(sent, message, this)
    process.jobs.watch()
    this.offer()
    this.#idle.check()
  }

  #died(process: Process<EngineQueue>, cause: DeathBody): void {
    this.#spinner?.end()
    this.#introductions.clear()
    this.lifetime.reset()
    if (!this.#process.isEnding) this.statistics.died++
    this.#process.died(cause, (death) => {
      this.#processes.died(process, death)
      settleLost(process.jobs.takeAll(), death, this)
    })
    if (cause.final) {
      for (const work of [...this.#works.all]) work.left()
      this.#processes.stopRetired()
    }
    this.#idle.check()
  }
}
