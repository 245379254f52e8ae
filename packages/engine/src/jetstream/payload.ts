// What the messages of a queue contain: the same frames that engines get, in one piece.

import { createHash } from 'node:crypto'
import { decode, decodeBody } from '../message/decode.ts'
import type { Definition } from '../message/definition.ts'
import { encode } from '../message/encode.ts'
import { type DeathBody, type ErrorBody, type Incoming, KIND, type Outgoing } from '../message/message.ts'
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
  /** `item` is the fingerprint of its item, or 0 if an older worker has stored it. */
  | { state: 'value'; task: number; item: number; value: () => unknown }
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
  const head = { name, language, definition, retries, timeout: timeout ?? null }
  const encoded = encode(item, frames, `item ${index}`)
  const text = JSON.stringify(encoded)
  if (!text.includes('{"$":["table",'))
    return join({ kind: KIND.RUN, task: 0, frames }, { ...head, item: encoded })
  const body = { ...head, definition: FOR_OLDER_WORKERS, actual: definition, item: null, text }
  return join({ kind: KIND.RUN, task: 0, frames }, body)
}

/** Older workers would end when they read a table. So it is hidden from them in `text`, and the task fails there with these words. */
const FOR_OLDER_WORKERS: Definition = {
  kind: 'module',
  module: '(this worker has an older version of czmq-engine, which lacks tables)',
  path: [],
}

export function unpackTask(data: Uint8Array): TaskBody {
  const { frames } = read(data)
  const { actual, text, ...task } = decodeBody(frames) as TaskBody & { actual?: Definition; text?: string }
  if (actual === undefined || text === undefined) return task
  return { ...task, definition: actual, item: decode(JSON.parse(text), frames) }
}

/** A number that tells the item of a task from others, whatever its function. */
export function fingerprintOf(task: Uint8Array): number {
  const [body = Buffer.alloc(0), ...frames] = read(task).frames
  const hash = createHash('sha256').update(body.subarray(body.indexOf(',"item":')))
  for (const frame of frames) hash.update(frame)
  return hash.digest().readUIntBE(0, 6) + 1
}

/** @throws Error if a stored result is that of another item */
export function checkSameItem(index: number, task: Uint8Array, stored: number): void {
  if (stored !== 0 && stored !== fingerprintOf(task))
    throw new Error(
      `A batch with this id exists, and has a result for another item ${index}. Use a new id for other items`,
    )
}

/**
 * @param task the sequence number of the task's message
 * @param item the fingerprint of its item. It is in the field `time`, which older programs ignore
 * @throws SerializationError if the value cannot travel
 */
export function packValue(task: number, item: number, value: unknown): Buffer {
  const frames: Uint8Array[] = []
  return join({ kind: KIND.VALUE, task, time: item, frames }, encode(value, frames, 'result'))
}

/** @param largest bytes of a message. A failure that is larger is shortened */
export function packFailure(task: number, failure: Failure, largest: number): Buffer {
  let data = join({ kind: KIND.ERROR, task }, failure)
  for (let longest = Math.floor(largest / 4); data.length > largest && longest > 0; longest >>= 1)
    data = join({ kind: KIND.ERROR, task }, shortened(failure, longest))
  return data
}

/** Without inner errors and fields, and with the middle of long strings left out. */
function shortened(failure: Failure, longest: number): unknown {
  const half = Math.ceil(longest / 2)
  const cut = (key: string, value: unknown) => {
    if (key === 'fields' || key === 'cause' || key === 'errors') return undefined
    if (typeof value !== 'string' || value.length <= longest + 40) return value
    return `${value.slice(0, half)}… (${value.length - 2 * half} characters left out) …${value.slice(-half)}`
  }
  return JSON.parse(JSON.stringify(failure, cut))
}

export function packBegun(task: number, begun: Begun): Buffer {
  return join({ kind: KIND.STATUS, task }, begun)
}

export function unpackRecord(data: Uint8Array): TaskRecord {
  const { kind, task, time, frames } = read(data)
  if (kind === KIND.VALUE) return { state: 'value', task, item: time, value: () => decodeBody(frames) }
  const body: unknown = JSON.parse(String(frames[0]))
  if (kind === KIND.ERROR) return { state: 'failed', task, failure: body as Failure }
  return { state: 'begun', task, begun: body as Begun }
}

function join(head: Omit<Outgoing, 'body'>, body: unknown): Buffer {
  const pieces = pack({ ...head, body: JSON.stringify(body) })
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
