// Reports that `maxMessageSize` has ended a connection, with the messages behind the frame. Their sender may never know,
// and no call of the receiver fails. libzmq only remembers the first such peer, so this module asks it regularly.

import { writeToStderr } from '../../common/stderr.ts'
import { clearInterval, monotonicTime, setInterval } from '../../common/timers.ts'
import { warnNow } from '../../common/warnings.ts'
import { MAXMSGSIZE, RADIO } from '../generated/constants.ts'
import { blockingListeners } from '../io/interruptible.ts'
import { OVERSIZED_PEER } from '../io/libzmq-additions.ts'
import { isPatched } from '../io/libzmq-build.ts'
import { readInt64, readText } from '../io/socket-option-access.ts'
import { typeOf } from '../io/socket-state.ts'
import type { Pointer } from '../types.ts'
import { SocketField } from './socket-record.ts'

const CHECK_INTERVAL_MS = 1000

/** The sockets that the timer checks. It removes those that are no longer watched. */
const watched = new Set<Pointer>()
/** Each socket's limit at its last bind or connect. */
const limits = new SocketField<bigint>()
const states = new SocketField<'watched' | 'reported'>()
let timer: NodeJS.Timeout | undefined
let lastCheck = 0

/** Call it after a bind or connect. The socket warns once, if it has a limit. */
export function watchFrameLimit(socket: Pointer): void {
  const limit = readLimit(socket)
  if (limit < 0n || !isPatched() || states.get(socket) === 'reported') return
  // Its limit is czmq's own, against invalid group names
  if (typeOf(socket) === RADIO) return
  limits.set(socket, limit)
  states.set(socket, 'watched')
  watched.add(socket)
  timer ??= setInterval(() => checkAll(warn), CHECK_INTERVAL_MS).unref()
  blockingListeners.add(checkBeforeBlocking)
}

/** Records that a call will report an oversized frame, or has done so. */
export function omitOversizedWarning(socket: Pointer): void {
  states.set(socket, 'reported')
}

/** Returns what has happened, with the remedy; null if no peer has sent an oversized frame. */
export function describeOversizedFrame(socket: Pointer): string | null {
  const peer = readText(socket, OVERSIZED_PEER)
  if (peer === '') return null
  const limit = limits.get(socket) ?? readLimit(socket)
  return `the peer ${peer} was disconnected, because it sent a frame above maxMessageSize (${limit} bytes). That message is lost, and later ones may be. Raise the limit, or send smaller frames`
}

/** Call it before a socket is closed. */
export function finishFrameLimit(socket: Pointer): void {
  check(socket, print)
}

function readLimit(socket: Pointer): bigint {
  return readInt64(socket, MAXMSGSIZE) ?? -1n
}

function check(socket: Pointer, report: (text: string) => void): void {
  const text = states.get(socket) === 'watched' ? describeOversizedFrame(socket) : null
  if (text === null) return
  omitOversizedWarning(socket)
  report(text)
}

function checkAll(report: (text: string) => void): void {
  lastCheck = monotonicTime()
  for (const socket of watched) {
    check(socket, report)
    if (states.get(socket) !== 'watched') watched.delete(socket)
  }
  if (watched.size > 0) return
  clearInterval(timer)
  timer = undefined
  blockingListeners.delete(checkBeforeBlocking)
}

/** A program with blocking calls may never let the timer run. */
function checkBeforeBlocking(): void {
  if (monotonicTime() - lastCheck >= CHECK_INTERVAL_MS) checkAll(print)
}

function warn(text: string): void {
  warnNow('CZMQ_OVERSIZED_FRAME', `Messages were discarded: ${text}`)
}

/** Inside a call, no listener may run, because it could close the socket. */
function print(text: string): void {
  writeToStderr(`czmq: ${text}.\n`)
}
