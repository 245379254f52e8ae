import type { Callable } from '../binding/declaration.ts'
import { native } from '../binding/native.ts'
import { DONTWAIT, SERVER, SNDMORE } from '../generated/constants.ts'
import { MUST_WAIT, shouldRetry, wouldBlock } from '../io/interruptible.ts'
import { noteFrame } from '../io/partial-messages.ts'
import { trySendText } from '../io/text.ts'
import { library } from '../library/library.ts'
import type { Pointer } from '../types.ts'

/**
 * A fast path for threads that must split each wait into short calls (see io/interruptible.ts). Most sends
 * and receives need not wait at all, so they are first tried without blocking. That costs half as much as a
 * call with a shortened timeout.
 */

/** Returns the result of the function, or `MUST_WAIT` if the attempt has done nothing. */
type Attempt = (call: Callable, args: unknown[]) => unknown

export const ZFRAME_DONTWAIT = 4
const ZFRAME_MORE = 1

/** Calls a function with the non-blocking flag added to its last argument. */
function callWithFlag(call: Callable, args: unknown[], dontwait: number): unknown {
  const last = args.length - 1
  const flags = Number(args[last])
  args[last] = flags | dontwait
  const result: unknown = call(...args)
  args[last] = flags
  const mustWait = result === -1 && (flags & dontwait) === 0 && wouldBlock(result)
  return mustWait || (result === -1 && shouldRetry(result)) ? MUST_WAIT : result
}

const receiveWithFlags: Attempt = (call, args) => callWithFlag(call, args, DONTWAIT)

function sendWithFlags(socketAt: number, more: number, dontwait: number): Attempt {
  return (call, args) => {
    const hasMore = (Number(args[args.length - 1]) & more) !== 0
    return noteFrame(args[socketAt] as Pointer, hasMore) ? callWithFlag(call, args, dontwait) : MUST_WAIT
  }
}

/**
 * Returns an attempt that sends a string through the addon. If the attempt fails, the caller falls back to
 * the C function, which also handles the routing id of a SERVER socket.
 */
function sendString(flags: number): Attempt {
  return (_, [dest, text]) => {
    const socket = dest as Pointer
    if (!noteFrame(socket, flags !== 0) || typeof text !== 'string' || text.includes('\0')) return MUST_WAIT
    const resolved = native.zsock_resolve(socket)
    return resolved && trySendText(resolved, text, flags) ? 0 : MUST_WAIT
  }
}

let hasRoutingIds: boolean | undefined

/**
 * Tries `zstr_recv_nowait` in place of `zstr_recv`. SERVER sockets are skipped, because `zstr_recv_nowait`
 * does not store the sender's routing id.
 */
const receiveString: Attempt = (_, [source]) => {
  const socket = source as Pointer<'zsock_t'>
  hasRoutingIds ??= library().has('zsock_routing_id')
  if (hasRoutingIds && native.zsock_is(socket) && native.zsock_type(socket) === SERVER) return MUST_WAIT
  return native.zstr_recv_nowait(socket) ?? MUST_WAIT
}

/**
 * Returns an attempt for a function that has no non-blocking form. It sends nothing, and only records whether
 * the function leaves a multipart message unfinished.
 */
function recordFrameOnly(socketAt: number, hasMore: boolean): Attempt {
  return (_, args) => {
    noteFrame(args[socketAt] as Pointer, hasMore)
    return MUST_WAIT
  }
}

const NAMES_BY_ATTEMPT: readonly [Attempt, string][] = [
  [receiveWithFlags, 'zmq_recv zmq_recvmsg zmq_msg_recv'],
  [receiveString, 'zstr_recv'],
  [sendWithFlags(0, SNDMORE, DONTWAIT), 'zmq_send zmq_send_const zmq_sendmsg'],
  [sendWithFlags(1, SNDMORE, DONTWAIT), 'zmq_msg_send'],
  [sendWithFlags(0, ZFRAME_MORE, ZFRAME_DONTWAIT), 'zsocket_sendmem'],
  [sendWithFlags(1, ZFRAME_MORE, ZFRAME_DONTWAIT), 'zframe_send'],
  [sendString(0), 'zstr_send'],
  [sendString(SNDMORE), 'zstr_sendm'],
  [recordFrameOnly(0, true), 'zstr_sendfm zstr_sendm_compress'],
  [recordFrameOnly(1, true), 'zmsg_sendm'],
  [recordFrameOnly(0, false), 'zstr_sendf zstr_sendx zstr_send_compress zsock_send zsock_vsend zsock_bsend'],
  [recordFrameOnly(1, false), 'zmsg_send'],
]

/**
 * Wraps a function so that it first makes a non-blocking attempt, and calls `waiting` only if it has to wait.
 */
export function withFirstAttempt(name: string, call: Callable, waiting: Callable): Callable {
  const attempt = NAMES_BY_ATTEMPT.find(([, names]) => names.split(' ').includes(name))?.[0]
  if (!attempt) return waiting
  return (...args) => {
    const result = attempt(call, args)
    return result === MUST_WAIT ? waiting(...args) : result
  }
}
