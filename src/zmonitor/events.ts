import { invalidValue } from '../common/errors.ts'
import { decodeEventHeader } from '../endpoints/event-header.ts'
import * as zmq from '../raw/generated/constants.ts'

/** The name of a socket event. */
export type ZmonitorEventName =
  | 'CONNECTED'
  | 'CONNECT_DELAYED'
  | 'CONNECT_RETRIED'
  | 'LISTENING'
  | 'BIND_FAILED'
  | 'ACCEPTED'
  | 'ACCEPT_FAILED'
  | 'CLOSED'
  | 'CLOSE_FAILED'
  | 'DISCONNECTED'
  | 'MONITOR_STOPPED'
  | 'HANDSHAKE_FAILED_NO_DETAIL'
  | 'HANDSHAKE_SUCCEEDED'
  | 'HANDSHAKE_FAILED_PROTOCOL'
  | 'HANDSHAKE_FAILED_AUTH'

/** libzmq's number for each event. */
const EVENT_NUMBERS: Readonly<Record<ZmonitorEventName, number>> = {
  CONNECTED: zmq.EVENT_CONNECTED,
  CONNECT_DELAYED: zmq.EVENT_CONNECT_DELAYED,
  CONNECT_RETRIED: zmq.EVENT_CONNECT_RETRIED,
  LISTENING: zmq.EVENT_LISTENING,
  BIND_FAILED: zmq.EVENT_BIND_FAILED,
  ACCEPTED: zmq.EVENT_ACCEPTED,
  ACCEPT_FAILED: zmq.EVENT_ACCEPT_FAILED,
  CLOSED: zmq.EVENT_CLOSED,
  CLOSE_FAILED: zmq.EVENT_CLOSE_FAILED,
  DISCONNECTED: zmq.EVENT_DISCONNECTED,
  MONITOR_STOPPED: zmq.EVENT_MONITOR_STOPPED,
  HANDSHAKE_FAILED_NO_DETAIL: zmq.EVENT_HANDSHAKE_FAILED_NO_DETAIL,
  HANDSHAKE_SUCCEEDED: zmq.EVENT_HANDSHAKE_SUCCEEDED,
  HANDSHAKE_FAILED_PROTOCOL: zmq.EVENT_HANDSHAKE_FAILED_PROTOCOL,
  HANDSHAKE_FAILED_AUTH: zmq.EVENT_HANDSHAKE_FAILED_AUTH,
}

/** A socket event. */
export interface ZmonitorEvent {
  /** The name of the event; `UNKNOWN` for events that a later libzmq has added. */
  event: ZmonitorEventName | 'UNKNOWN'
  /**
   * The value that libzmq reports with the event: a descriptor, an errno, or the milliseconds until the next
   * attempt.
   */
  value: number
  /** The endpoint. */
  address: string
}

const EVENT_NAMES = new Map<number, ZmonitorEventName>(
  Object.entries(EVENT_NUMBERS).map(([name, number]) => [number, name as ZmonitorEventName]),
)

/** Returns the bit mask for an event name, or for `'ALL'`. */
export function toEventMask(name: string, event: unknown): number {
  if (event === 'ALL') return zmq.EVENT_ALL
  if (typeof event === 'string' && Object.hasOwn(EVENT_NUMBERS, event))
    return EVENT_NUMBERS[event as ZmonitorEventName]
  throw invalidValue(name, "must be 'ALL' or the name of an event, like 'ACCEPTED'")
}

/** Decodes the two frames of a monitor event. */
export function decodeEvent([first, address]: readonly Buffer[]): ZmonitorEvent {
  const header = decodeEventHeader(first)
  if (!header) return { event: 'UNKNOWN', value: 0, address: '' }
  return {
    event: EVENT_NAMES.get(header.event) ?? 'UNKNOWN',
    value: header.value,
    address: address?.toString() ?? '',
  }
}
