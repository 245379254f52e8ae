import { bytes, sizeOf, utf8 } from '../common/arguments.ts'
import { checkFormat, checkSize } from '../common/c-arguments.ts'
import { readContent } from '../handles/frame-content.ts'
import type { Zmsg } from '../handles/message-kinds.ts'
import { C } from '../raw/index.ts'
import { requireMemory } from '../zframe/content.ts'
import { discardFrame } from './lent.ts'
import { pointer } from './pointer.ts'

/**
 * Prepends a frame with a copy of `data`.
 *
 * C: `zmsg_pushmem`
 * @throws {@link CzmqError} `ENOMEM`.
 */
export function pushmem(self: Zmsg, data: Uint8Array): void
export function pushmem(self: Zmsg, data: Uint8Array, ...extra: unknown[]): void {
  if (extra.length > 0) checkSize('zmsg.pushmem(message, data)', data, extra)
  insertFrame(self, bytes('data', data), 'zmsg_pushmem')
}

/**
 * Appends a frame with a copy of `data`.
 *
 * C: `zmsg_addmem`
 * @throws {@link CzmqError} `ENOMEM`.
 */
export function addmem(self: Zmsg, data: Uint8Array): void
export function addmem(self: Zmsg, data: Uint8Array, ...extra: unknown[]): void {
  if (extra.length > 0) checkSize('zmsg.addmem(message, data)', data, extra)
  insertFrame(self, bytes('data', data), 'zmsg_addmem')
}

/**
 * Prepends a string as a UTF-8 frame. NUL characters are kept.
 *
 * C: `zmsg_pushstr`
 */
export function pushstr(self: Zmsg, string: string): void
export function pushstr(self: Zmsg, string: string, ...extra: unknown[]): void {
  if (extra.length > 0) checkFormat('zmsg.pushstr(message, string)', string, extra)
  insertFrame(self, utf8('string', string), 'zmsg_pushmem')
}

/**
 * Appends a string as a UTF-8 frame. NUL characters are kept.
 *
 * C: `zmsg_addstr`
 */
export function addstr(self: Zmsg, string: string): void
export function addstr(self: Zmsg, string: string, ...extra: unknown[]): void {
  if (extra.length > 0) checkFormat('zmsg.addstr(message, string)', string, extra)
  insertFrame(self, utf8('string', string), 'zmsg_addmem')
}

function insertFrame(self: Zmsg, data: Uint8Array, call: 'zmsg_pushmem' | 'zmsg_addmem'): void {
  const message = pointer(self)
  const size = sizeOf(data)
  requireMemory(size)
  C[call](message, size === 0 ? null : data, size)
}

/**
 * Removes the first frame and returns it as a string, or `null` if the message is empty. Invalid UTF-8
 * becomes U+FFFD, and NUL characters are kept.
 *
 * C: `zmsg_popstr`
 */
export function popstr(self: Zmsg): string | null {
  const message = pointer(self)
  const frame = C.zmsg_first(message)
  if (frame === null) return null
  const text = readContent(frame).toString()
  discardFrame(self, C.zmsg_pop(message))
  return text
}
