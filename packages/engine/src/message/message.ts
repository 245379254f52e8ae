// What programs, hosts and engines say to each other. docs/internals/engine.md has the table of all kinds with their bodies.

/** Numbers of the kinds of messages. */
export const KIND = {
  // to an engine
  DEFINE: 1,
  RUN: 2,
  LIST: 3,
  CALL: 4,
  CANCEL: 5,
  INTERRUPT: 6,
  RESTART: 7,
  PROCEED: 11,
  // to a host
  START: 8,
  STOP: 9,
  SEEN: 10,
  PAUSE: 12,
  // from an engine
  READY: 16,
  VALUE: 17,
  VALUES: 18,
  ERROR: 19,
  REPORT: 20,
  DROPPED: 21,
  OUTPUT: 22,
  STATUS: 24,
  LOADED: 26,
  IMPORTING: 27,
  ITEM: 28,
  // from a host, about an engine
  DIED: 23,
  // from a host, about itself
  ENDING: 25,
} as const

/** The kinds that have exactly one answer, and the kinds of these answers. */
export const TASKS: ReadonlySet<number> = new Set([KIND.RUN, KIND.LIST, KIND.CALL])
export const ANSWERS: ReadonlySet<number> = new Set([KIND.VALUE, KIND.VALUES, KIND.ERROR, KIND.DROPPED])

/** The version of these messages, which READY reports. An engine that reports none has version 1, and so has its host. */
export const PROTOCOL = 3
/** The first version that has each feature. `uses` stands for `Use`, PAUSE, LOADED and tables. */
export const SINCE = { uses: 2, tuples: 3, successors: 3 } as const

/** The body of CANCEL for a task that has failed by its timeout. Other cancelled tasks are no failures in the metrics of a host. */
export const TIMED_OUT = '"timeout"'

/** A message to be written. */
export interface Outgoing {
  kind: number
  /** The task that it is about; for DEFINE the number of the function. */
  task: number
  /** JSON, as text or in UTF-8. */
  body: string | Uint8Array
  /** Bytes of arrays, to which the body refers by their number, from 1. */
  frames?: readonly Uint8Array[]
  /** Milliseconds that the task ran. */
  time?: number
  /** Which engine of a host is meant. */
  engine?: number
}

/** A message that was read. */
export interface Incoming {
  kind: number
  task: number
  time: number
  engine: number
  /** The body, then the bytes of arrays. */
  frames: Buffer[]
}

/** The information that an engine reports when it starts. */
export interface EngineInfo {
  /** `'node'` or `'python'`. */
  language: string
  version: string
  host: string
  /** Operating system and processor: `'linux x64'`. */
  system: string
  pid: number
}

/** The body of READY. */
export interface ReadyBody extends EngineInfo {
  protocol?: number
}

/** What a host says of an engine that has ended. */
export interface DeathBody {
  signal: string | null
  exitCode: number | null
  /** The last lines of stderr. */
  output: string
  /** The tasks that may have begun. No other one has. Null if nobody knows, because its host is gone. */
  begun: number[] | null
  /** It is not replaced: it was stopped, or it ended before it was ready, which was tried again unless it was the first one. */
  final: boolean
  /** Why the system could not start it. */
  problem?: string
}

/** How an error travels. */
export interface ErrorBody {
  type: string
  message: string
  stack?: string
  code?: string | number
  /** It was ended by an interrupt. */
  interrupted?: boolean
  /** Its result could not travel. */
  travel?: boolean
  /** Its other properties, shortened to plain JSON. */
  fields?: Record<string, unknown>
  cause?: ErrorBody
  /** Those of an AggregateError or an ExceptionGroup. */
  errors?: ErrorBody[]
}

/** Doubles before the sizes of the frames: their number, kind, task, time, engine. */
export const HEAD = 5
