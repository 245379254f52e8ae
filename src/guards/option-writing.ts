import { invalidValue } from '../common/errors.ts'
import {
  CURVE_SERVER,
  GSSAPI_SERVER,
  LINGER,
  MECHANISM,
  PLAIN,
  PLAIN_PASSWORD,
  PLAIN_SERVER,
  PLAIN_USERNAME,
  PRIORITY,
  ROUTING_ID,
  SUBSCRIBE,
  TCP_ACCEPT_FILTER,
  UNSUBSCRIBE,
} from '../raw/generated/constants.ts'
import { C } from '../raw/index.ts'
import { readInteger, writeBytes } from '../raw/io/socket-option-access.ts'
import { packetPriorityErrno } from '../raw/system/privileges.ts'
import { noteLinger } from '../raw/threads/exit-wait.ts'
import type { Pointer } from '../raw/types.ts'
import { addAcceptFilter } from './accept-filter.ts'
import { failureOf } from './failure.ts'
import { copyOf } from './option-values.ts'
import { refuseLateOption, refuseLongSubscription } from './sockets.ts'

/**
 * Every option that a program sets goes through {@link writeOption}, whichever API it uses. libzmq does more with some
 * values than they say, and less with others.
 */

const SERVER_OPTIONS = [PLAIN_SERVER, CURVE_SERVER, GSSAPI_SERVER]
const PLAIN_CREDENTIALS = [PLAIN_USERNAME, PLAIN_PASSWORD]

/**
 * Sets an option of a libzmq socket; `null` unsets it.
 *
 * @param name - What the value is called in errors.
 * @returns -1 if libzmq refuses the value; errno says why.
 * @throws TypeError `ERR_INVALID_ARG_VALUE`; {@link CzmqError} `EBUSY`.
 */
export function writeOption(socket: Pointer, option: number, name: string, value: Uint8Array | null): number {
  refuseLateOption(socket, option)
  if (value && (option === SUBSCRIBE || option === UNSUBSCRIBE)) refuseLongSubscription(name, value)
  if (option === ROUTING_ID) refuseRoutersOwnId(name, value)
  if (option === PRIORITY && value?.length === 4) refusePacketPriority(socket, name, value)
  if (isOffAlready(socket, option, value)) return 0
  if (!value?.length) return C.zmq_setsockopt(socket, option, value, 0)
  if (option === LINGER) return writeLinger(socket, value)
  if (option !== TCP_ACCEPT_FILTER) return writeBytes(socket, option, value, value.length)
  addAcceptFilter(socket, name, value)
  return 0
}

function writeLinger(socket: Pointer, value: Uint8Array): number {
  const result = writeBytes(socket, LINGER, value, value.length)
  if (result === 0) noteLinger(socket)
  return result
}

/**
 * Whether a value turns off what is off. libzmq would also turn off the mechanism that is on, and everybody would get
 * in; `ZMQ_GSSAPI_SERVER` would turn GSSAPI on.
 */
function isOffAlready(socket: Pointer, option: number, value: Uint8Array | null): boolean {
  if (SERVER_OPTIONS.includes(option)) return isZero(value) && readInteger(socket, option) === 0
  return PLAIN_CREDENTIALS.includes(option) && !value?.length && !isPlainClient(socket)
}

/** Whether it is the `int` 0. */
function isZero(value: Uint8Array | null): boolean {
  return value?.length === 4 && value.every((each) => each === 0)
}

function isPlainClient(socket: Pointer): boolean {
  return readInteger(socket, MECHANISM) === PLAIN && readInteger(socket, PLAIN_SERVER) === 0
}

/**
 * A ROUTER gives peers without an id one that begins with a zero byte. If a peer has taken the next one, that ends the
 * ROUTER's process: `ok (socket_base.cpp:2125)`.
 */
function refuseRoutersOwnId(name: string, value: Uint8Array | null): void {
  if (value?.[0] === 0)
    throw invalidValue(name, 'must not begin with a zero byte; only a Router gives such ids to its peers')
}

/**
 * libzmq gives each connection the priority, and ends the process if the system refuses it (`ip.cpp:239`). Linux wants a
 * privilege for more than 6.
 */
function refusePacketPriority(socket: Pointer, name: string, value: Uint8Array): void {
  if (readInteger(socket, PRIORITY) === null) return
  const errno = packetPriorityErrno(new Int32Array(copyOf(value).buffer)[0] ?? 0)
  if (errno !== 0) throw failureOf(errno, `setsockopt of ${name}`)
}
