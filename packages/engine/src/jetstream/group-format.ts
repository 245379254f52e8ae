// A group is one task for 64 consecutive short items. It is stored like an item's task, but under a negative index, so
// the same code submits, delivers, checks and withdraws it. docs/internals/compatibility.md describes its messages.

import { decode, parseBody } from '../message/decode.ts'
import { type ErrorBody, KIND } from '../message/message.ts'
import { packJson, packValue, readMessage, type TaskBody, type TaskRecord, unpackTask } from './payload.ts'
import type { FinalRecord } from './pending-item.ts'

/** The number of items of a group. It is part of the stored format. */
export const GROUP_ITEMS = 64
const FORMAT_VERSION = 1

/** A frame of a group's task, and the last frame of its result. */
interface GroupLabel {
  version: number
  /** The fingerprint that each item would have as a single task. */
  fingerprints: readonly number[]
  /** In a result, the engine that has run the group. */
  engine?: string
}

/** A task whose `item` is the array of a group's items. */
export interface GroupBody extends TaskBody {
  label: GroupLabel
}

export function isGroupIndex(index: number): boolean {
  return index < 0
}

/** Returns the index of the group for an item: -2 for items 64 to 127, -3 for the next 64, and so on. */
export function toGroupIndex(item: number): number {
  return -1 - Math.floor(item / GROUP_ITEMS)
}

/** Returns whether a group can contain an item. A batch begins with single tasks, which show how long an item takes. */
export function canBeGrouped(item: number): boolean {
  return item >= GROUP_ITEMS
}

/** Returns the first item of the task at `index`, which may be a group. */
export function toFirstItem(index: number): number {
  return isGroupIndex(index) ? (-1 - index) * GROUP_ITEMS : index
}

export function countTaskItems(index: number): number {
  return isGroupIndex(index) ? GROUP_ITEMS : 1
}

/**
 * Encodes a group's task. Its body is null, so that a worker of 0.6.0 fails the task instead of running it.
 *
 * @param task an ordinary task whose item is the array of the group's items
 */
export function packGroup(task: Uint8Array, fingerprints: readonly number[]): Buffer {
  const label = packLabel({ version: FORMAT_VERSION, fingerprints })
  return packJson({ kind: KIND.LIST, task: 0, frames: [label, task] }, null)
}

/** Decodes a group's task. A group has one attempt, because the map submits the items of a failed group singly. */
export function unpackGroup(data: Uint8Array): GroupBody {
  const [, label, task = Buffer.alloc(0)] = readMessage(data).frames
  return { label: unpackLabel(label), ...unpackTask(task), retries: 0 }
}

/** Returns the frames of a group's result, given those of the engine's reply. */
export function labelResult(reply: readonly Buffer[], { label }: GroupBody, engine: string): Buffer[] {
  return [...reply, packLabel({ ...label, engine })]
}

/**
 * Encodes a claim: a result without values, which keeps workers from running the group.
 *
 * @param task the sequence number of the group's task, or 0 if the group has never had one
 */
export function packClaim(task: number): Buffer {
  const label = packLabel({ version: FORMAT_VERSION, fingerprints: [] })
  return packValue(task, 0, { frames: [Buffer.from('[[],{}]'), label] })
}

/** Returns a record for each item that a group has run. These are always the first items of the group. */
export function splitGroup(record: TaskRecord | null): FinalRecord[] {
  if (record?.state !== 'value') return []
  const { task, frames } = record
  const { fingerprints, engine = '' } = unpackLabel(frames.at(-1))
  const [body, isSpecial] = parseBody(frames)
  const [values, errors] = body as [unknown[], Record<number, ErrorBody>]

  return values.map((encoded, offset) => {
    const error = errors[offset]
    if (error?.travel) return { state: 'failed', task, failure: { kind: 'travel', message: error.message } }
    if (error !== undefined) return { state: 'failed', task, failure: { kind: 'thrown', engine, error } }
    const value = () => (isSpecial ? decode(encoded, frames) : encoded)
    return { state: 'value', task, item: fingerprints[offset] ?? 0, value, frames: [], isShort: true }
  })
}

function packLabel(label: GroupLabel): Buffer {
  return Buffer.from(JSON.stringify(label))
}

function unpackLabel(frame: Buffer | undefined): GroupLabel {
  const label = JSON.parse(String(frame)) as GroupLabel
  if (label.version === FORMAT_VERSION) return label
  throw new Error(
    `This batch has groups of tasks in format ${label.version}, but this @czmq/engine knows only format ${FORMAT_VERSION}. Update the package`,
  )
}
