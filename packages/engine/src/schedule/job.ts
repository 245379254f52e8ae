// What engines are given to do.

import type { DeathBody, Incoming } from '../message/message.ts'
import type { KnownFunction } from '../tasks/known.ts'

/** A process of an engine, as its streams know it. */
export interface Home {
  /** By which its link knows it. */
  readonly number: number
  /** The number of its open streams. */
  streams: number
  /** Null while it runs. */
  death: DeathBody | null
}

/** What is sent to an engine as one message, and has one answer: a task, or a list of items. */
export interface Job<Engine> {
  readonly kind: number
  /** How errors name it. */
  readonly name: string
  readonly body: string
  readonly frames: readonly Uint8Array[]
  /** The function that it calls. */
  readonly uses: KnownFunction | null
  /** How many calls of the function it makes. */
  readonly calls: number
  /** Milliseconds that it will probably take; Infinity if that is unknown. */
  readonly expected: number
  /** Milliseconds that it may run. */
  readonly timeout: number | undefined
  /** The process that has its generator, if it is a request of an open stream. */
  readonly home?: Home | null
  /** An answer: VALUE, VALUES or ERROR. */
  answered(message: Incoming, engine: Engine): void
  /** REPORT or ITEM. */
  report(message: Incoming): void
  /** It was stopped, as was wanted. */
  stopped(reason: unknown, engine: Engine): void
  /** Its engine has died, and it may have begun. */
  died(death: Omit<DeathBody, 'begun'>, engine: Engine): void
  /** Its engine has died before it began, so another one can have it. */
  returned(): void
}

/** Something that has jobs for engines. */
export interface Work<Engine> {
  /** Milliseconds of work that an engine is given in advance. */
  readonly ahead: number
  /** The next job for an engine, or null if there is none at present. */
  next(engine: Engine): Job<Engine> | null
  /** The next request of a stream whose process passes the test. */
  nextRequest?(engine: Engine, isWanted: (home: Home) => boolean): Job<Engine> | null
  /** An engine takes no more jobs. What none of the others can do has failed. */
  left(): void
}
