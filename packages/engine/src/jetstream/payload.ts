// What the messages of a queue contain: the same frames that engines get, in one piece.

import { decodeBody } from '../message/decode.ts'
import type { Definition } from '../message/definition.ts'
import { encode } from '../message/encode.ts'
import { type DeathBody, type ErrorBody, type Incoming, KIND } from '../message/message.ts'
import { MessageReader } from '../message/reader.ts'
import { pack } from '../message/writer.ts'
import type { KnownFunction } from '../tasks/known.ts'

export type Failure =
  | { kind: 'thrown'; engine: string; error: ErrorBody }
  | { kind: 'died'; engine: string; name: string; death: Omit<DeathBody, 'final' | 'begun'> }
  | { kind: 'travel' | 'range' | 'timeout'; message: string }

export interface WorkerName {
  /** Different for each worker. */
  id: string
  /** How errors name its engines. */
  place: string
}

/** A function and one item for it. */
export interface TaskBody {
  name: string
  language: KnownFunction['language']
  definition: Definition
  retries: number
  timeout: number | null
  item: unknown
}

/**
 * What is stored about a task in the place of its result. There is one record for each task:
 * BEGUN is replaced by the result, and a result is replaced only by that of a later task with the same name.
 */
export type TaskRecord =
  /** A worker has begun the task. */
  | { state: 'begun'; task: number; begun: Begun }
  | { state: 'value'; task: number; value: () => unknown }
  | { state: 'failed'; task: number; failure: Failure }

export interface Begun {
  /** How often the task has begun. */
  attempts: number
  /** The number of the delivery that it began with; 0 if it was given back. */
  delivery: number
  worker: WorkerName
}

/** @throws SerializationError if the item cannot travel */
export function packTask(
  { name, language, definition }: KnownFunction,
  index: number,
  item: unknown,
  { retries, timeout }: { retries: number; timeout: number | undefined },
): Buffer {
  const frames: Uint8Array[] = []
  const body = {
    ...{ name, language, definition, retries, timeout: timeout ?? null },
    item: encode(item, frames, `item ${index}`),
  }
  return join(KIND.RUN, 0, body, frames)
}

export function unpackTask(data: Uint8Array): TaskBody {
  return decodeBody(read(data).frames) as TaskBody
}

/**
 * @param task the sequence number of the task's message
 * @throws SerializationError if the value cannot travel
 */
export function packValue(task: number, value: unknown): Buffer {
  const frames: Uint8Array[] = []
  return join(KIND.VALUE, task, encode(value, frames, 'result'), frames)
}

export function packFailure(task: number, failure: Failure): Buffer {
  return join(KIND.ERROR, task, failure, [])
}

export function packBegun(task: number, begun: Begun): Buffer {
  return join(KIND.STATUS, task, begun, [])
}

export function unpackRecord(data: Uint8Array): TaskRecord {
  const { kind, task, frames } = read(data)
  if (kind === KIND.VALUE) return { state: 'value', task, value: () => decodeBody(frames) }
  const body: unknown = JSON.parse(String(frames[0]))
  if (kind === KIND.ERROR) return { state: 'failed', task, failure: body as Failure }
  return { state: 'begun', task, begun: body as Begun }
}

function join(kind: number, task: number, body: unknown, frames: readonly Uint8Array[]): Buffer {
  const pieces = pack({ kind, task, body: JSON.stringify(body), frames })
  const [first] = pieces
  return pieces.length === 1 && first !== undefined ? first : Buffer.concat(pieces)
}

function read(data: Uint8Array): Incoming {
  const piece = Buffer.from(data.buffer, data.byteOffset, data.byteLength)
  const [message] = new MessageReader().read(piece)
  if (message === undefined) throw new Error('A message of the queue is not complete')
  return message
}

/**
 * @param what the name of the value in the error
 * @throws RangeError if a message cannot have so many bytes
 */
export function checkSize(what: string, { byteLength }: Uint8Array, largest: number): void {
  if (byteLength <= largest) return
  throw new RangeError(
    `${what} takes ${byteLength} bytes, but this NATS server allows ${largest} (max_payload). Put it into a file or an object store, and send its name`,
  )
}
