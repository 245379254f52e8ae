import { randomBytes } from 'node:crypto'
import { constants } from 'node:os'
import { writeText } from '../binding/memory.ts'
import { native } from '../binding/native.ts'
import { DONTWAIT, EVENTS, ROUTER_MANDATORY, SNDMORE } from '../generated/constants.ts'
import { lastErrno } from '../library/errno.ts'
import type { Pointer } from '../types.ts'
import { hasDrafts } from './libzmq-build.ts'
import { readInteger, writeInteger } from './socket-option-access.ts'

/**
 * Finds out whether a ROUTER has a peer with a given routing id. libzmq has a function for that only in its
 * draft API.
 *
 * Without drafts, this module starts a message to the peer with `ZMQ_ROUTER_MANDATORY` set, which libzmq
 * refuses if the peer is unknown. If libzmq accepts the first frame, the message must be completed, but the
 * peer's program must not receive it. So the last frame gets one of libzmq's internal flags, which makes the
 * peer's libzmq discard it.
 */

const EINTR = 4
const { EAGAIN } = constants.errno
/** The size of a `zmq_msg_t`. */
const MESSAGE_SIZE = 64

/** A frame that the receiving libzmq discards. */
interface DiscardedFrame {
  readonly flags: number
  readonly content: string
}

/**
 * The final frame for network peers is a ZMTP 3 PONG command, which may be sent at any time. The flag is
 * `command` in libzmq's `msg_t`.
 */
const PONG: DiscardedFrame = { flags: 2, content: '\x04PONG' }
/**
 * The final frame for `inproc://` peers, whose programs would receive a PONG as an ordinary message. It has
 * two flags: `credential` makes the socket skip the frame, and `routing_id` keeps it from counting as a
 * message. It cannot be sent to a network peer, because libzmq would abort when that connection is closed.
 */
const SKIPPED_FRAME: DiscardedFrame = { flags: 32 | 64, content: '' }

/**
 * Whether a ROUTER has a peer with this routing id. Do not call it in the middle of a message.
 *
 * @param isInprocOnly - Whether all its peers are in this process.
 */
export function hasPeer(router: Pointer, id: Uint8Array, isInprocOnly: boolean): boolean {
  // Makes libzmq register the peers that have connected meanwhile
  readInteger(router, EVENTS)
  if (hasDrafts()) return native.zmq_socket_get_peer_state(router, id, id.length) !== -1
  const last = isInprocOnly ? SKIPPED_FRAME : PONG
  const isMandatory = !canStartMessage(router, randomBytes(16), last)
  writeInteger(router, ROUTER_MANDATORY, 1)
  const found = canStartMessage(router, id, last)
  if (!isMandatory) writeInteger(router, ROUTER_MANDATORY, 0)
  return found
}

/** Whether libzmq accepts a message for this peer, now or once its queue has space. */
function canStartMessage(router: Pointer, id: Uint8Array, last: DiscardedFrame): boolean {
  while (native.zmq_send(router, id, id.length, SNDMORE | DONTWAIT) === -1) {
    const errno = lastErrno()
    if (errno !== EINTR) return errno === EAGAIN
  }
  finishMessage(router, last)
  return true
}

function finishMessage(router: Pointer, { flags, content }: DiscardedFrame): void {
  const message = new Uint8Array(new ArrayBuffer(MESSAGE_SIZE))
  native.zmq_msg_init_size(message, content.length)
  if (content) writeText(native.zmq_msg_data(message), content)
  const place = findFlagsOffset(message)
  if (place !== -1) message[place] = flags
  while (native.zmq_msg_send(message, router, DONTWAIT) === -1 && lastErrno() === EINTR);
}

/** Returns the offset of the flags in a `zmq_msg_t`, by finding the byte that `zmq_msg_more` reads. */
function findFlagsOffset(message: Uint8Array): number {
  return message.findIndex((before, place) => {
    message[place] = before | 1
    const isFlagsByte = before % 2 === 0 && native.zmq_msg_more(message) === 1
    message[place] = before
    return isFlagsByte
  })
}
