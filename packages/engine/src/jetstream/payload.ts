// What the messages of a queue contain: the same frames that engines get, in one piece.

import { createHash } from 'node:crypto'
import { decodeBody } from '../message/decode.ts'
import type { Definition } from '../message/definition.ts'
import { encode } from '../message/encode.ts'
import { hasFeature } from '../message/features.ts'
import { type DeathBody, type ErrorBody, type Incoming, KIND, type Outgoing } from '../message/message.ts'
import { MessageReader } from '../message/reader.ts'
import { pack } from '../message/writer.ts'
import type { EncodedArgs, KnownFunction } from '../tasks/known.ts'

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
  /** In JSON. */
  item: string
  /** The bytes of the item's arrays. */
  frames: readonly Uint8Array[]
  /** How the function is called, if not with the item alone. */
  use?: 'map' | 'starmap' | undefined
  args: EncodedArgs
}

/**
 * The body of a task's message. Older workers would end, or compute something else, if they read what they do not know. For them,
 * such a task has a `definition` that fails with the name of what they lack, and no `item`.
 */
interface StoredTask
  extends Pick<TaskBody, 'name' | 'language' | 'definition' | 'retries' | 'timeout' | 'use'> {
  /** The real definition, if the task needs only tables. */
  actual?: Definition
  /** The real definition, if it needs more. */
  newer?: Definition
  item: unknown
  /** The real item, in JSON. */
  text?: string
  args?: string
  /** How many of the frames, at their end, belong to `args`. */
  argFrames?: number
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
  uses: KnownFunction,
  index: number,
  item: unknown,
  { retries, timeout }: { retries: number; timeout: number | undefined },
): Buffer {
  const { name, language, definition, binding } = uses
  const frames: Uint8Array[] = []
  const head = { name, language, definition, retries, timeout: timeout ?? null }
  const encoded = encode(item, frames, `item ${index}`)
  const text = JSON.stringify(encoded)
  const message = { kind: KIND.RUN, task: 0, frames: [...frames, ...(binding?.frames ?? [])] }
  const feature = binding?.feature ?? newerFeature(text, uses)
  // What follows `item` is part of the fingerprint
  if (feature !== undefined)
    return join(message, {
      ...{ ...head, definition: lacking(feature), newer: definition, use: binding?.use, item: null },
      ...{ text, args: binding?.args, argFrames: binding?.frames.length },
    })
  if (!hasFeature(text, 'tables')) return join(message, { ...head, item: encoded })
  return join(message, { ...head, definition: lacking('tables'), actual: definition, item: null, text })
}

function newerFeature(text: string, { language }: KnownFunction): string | undefined {
  if (language !== 'node' && hasFeature(text, 'kwargs()')) return 'kwargs() in queues'
  return (['tuple()', 'float()'] as const).find((feature) => hasFeature(text, feature))
}

function lacking(feature: string): Definition {
  const module = `(this worker has an older version of czmq-engine, which lacks ${feature})`
  return { kind: 'module', module, path: [] }
}

/** The feature that an older worker lacks, if its error is about such a definition. */
export function lackedFeature({ message }: ErrorBody): string | undefined {
  return /\(this worker has an older version of czmq-engine, which lacks ((?:\(\)|[^()])+)\)/.exec(
    message,
  )?.[1]
}

export function unpackTask(data: Uint8Array): TaskBody {
  const [body, ...frames] = read(data).frames
  const {
    actual,
    newer,
    item,
    text,
    args = '[]',
    argFrames = 0,
    ...task
  } = JSON.parse(String(body)) as StoredTask
  const own = frames.length - argFrames
  return {
    ...task,
    definition: newer ?? actual ?? task.definition,
    item: text ?? JSON.stringify(item),
    frames: frames.slice(0, own),
    args: { args, frames: frames.slice(own) },
  }
}

/** A number that tells the item of a task from others, whatever its function. */
export function fingerprintOf(task: Uint8Array): number {
  return hashOf(read(task).frames)
}

function hashOf([body = Buffer.alloc(0), ...frames]: readonly Buffer[]): number {
  const hash = createHash('sha256').update(body.subarray(body.indexOf(',"item":')))
  for (const frame of frames) hash.update(frame)
  return hash.digest().readUIntBE(0, 6) + 1
}

/** The fingerprint that the item has if an older program submitted it, whose tables have no types. */
function olderFingerprintOf(task: Uint8Array): number {
  const [body, ...frames] = read(task).frames
  const older = String(body).replace(/(?<=\]\]\]),\\"types\\":\[[\w\\",]*\](?=\})/g, '')
  return hashOf([Buffer.from(older), ...frames])
}

/** @throws Error if a stored result is that of another item */
export function checkSameItem(index: number, task: Uint8Array, stored: number): void {
  if (stored !== 0 && stored !== fingerprintOf(task) && stored !== olderFingerprintOf(task))
    throw new Error(
      `A batch with this id exists, and has a result for another item ${index}. Use a new id for other items or other args`,
    )
}

/**
 * @param task the sequence number of the task's message
 * @param item the fingerprint of its item. It is in the field `time`, which older programs ignore
 * @param result the frames of the engine's answer
 */
export function packValue(task: number, item: number, result: readonly Buffer[]): Buffer {
  const [body = 'null', ...frames] = result
  return Buffer.concat(pack({ kind: KIND.VALUE, task, time: item, body, frames }))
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
