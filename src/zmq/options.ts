import { bytes, integer } from '../common/arguments.ts'
import { checkNoMore, checkSize } from '../common/c-arguments.ts'
import { CzmqError, invalidValue } from '../common/errors.ts'
import { domainNames } from '../guards/domain-names.ts'
import { failure } from '../guards/failure.ts'
import { copyOf, decodeInt, describeRange, isInRange } from '../guards/option-values.ts'
import { writeOption } from '../guards/option-writing.ts'
import { refuseLongSubscription } from '../guards/sockets.ts'
import { socketOf } from '../handles/handle.ts'
import type { AnySocket } from '../handles/socket-kinds.ts'
import {
  CONNECT_ROUTING_ID,
  SOCKS_PROXY,
  SUBSCRIBE,
  UNSUBSCRIBE,
  USE_FD,
  ZAP_DOMAIN,
} from '../raw/generated/constants.ts'
import { C } from '../raw/index.ts'
import { readBytes } from '../raw/io/socket-option-access.ts'
import { findOptionName, type SocketOption, socketOptions } from '../raw/io/socket-options.ts'
import type { Pointer } from '../raw/types.ts'

/**
 * The buffer sizes to try. libzmq requires the exact size for a number and enough space for a string; it
 * never truncates.
 */
const BUFFER_SIZES = [4, 8, 32, 256, 4096]

/**
 * Options that libzmq accepts unchecked and that can abort the process later: a descriptor that epoll rejects
 * at `bind`, a proxy that refuses the connection, or a duplicate routing id.
 */
const UNSAFE_OPTIONS = [USE_FD, SOCKS_PROXY, CONNECT_ROUTING_ID]

/**
 * Returns a copy of any socket option as bytes. Numbers use native byte order, and strings end with NUL.
 * Prefer the option's own function, such as `zsocket.linger`.
 *
 * C: `zmq_getsockopt`
 * @param option - `zmq.LINGER`, …
 * @throws {@link CzmqError} `EINVAL` for an option that libzmq does not know or that cannot be read, `ETERM`.
 */
export function getsockopt(socket: AnySocket, option: number): Buffer
export function getsockopt(socket: AnySocket, option: number, ...extra: unknown[]): Buffer {
  checkNoMore('value = zmq.getsockopt(socket, option)', option, extra)
  const pointer = socketOf(socket, 'socket')
  const checked = integer('option', option)

  const domainName = checked === ZAP_DOMAIN ? domainNames.get(pointer) : undefined
  if (domainName) return Buffer.from(`${domainName}\0`)

  const value = readBytes(pointer, checked, BUFFER_SIZES)
  if (value === null) throw failure('zmq_getsockopt')
  return value
}

/**
 * Sets any socket option from bytes. Numbers use native byte order, and strings have no trailing NUL.
 * Prefer the option's own function, such as `zsocket.setLinger`, which validates the value.
 *
 * C: `zmq_setsockopt`
 * @param option - An option constant, such as `zmq.LINGER`. The options `USE_FD`, `SOCKS_PROXY` and
 *   `CONNECT_ROUTING_ID` are refused, because a bad value aborts the process later.
 * @param value - The bytes, which are copied. Non-numeric options also accept a string, which is
 *   encoded as UTF-8.
 * @throws {@link CzmqError} with one of these codes:
 *   - `EINVAL` if the option or the value is invalid
 *   - `ERR_CZMQ_SOCKET_TYPE` if the option does not apply to this socket type
 *   - `EBUSY` if the option must be set before binding or connecting
 *   - `ETERM` if the context was terminated
 */
export function setsockopt(socket: AnySocket, option: number, value: Uint8Array | string): void
export function setsockopt(
  socket: AnySocket,
  option: number,
  value: Uint8Array | string,
  ...extra: unknown[]
): void {
  checkSize('zmq.setsockopt(socket, option, data)', value, extra)
  const pointer = socketOf(socket, 'socket')
  const checked = integer('option', option)
  const data =
    typeof value === 'string' && takesText(checked) ? Buffer.from(value) : copyOf(bytes('value', value))

  if (UNSAFE_OPTIONS.includes(checked))
    throw invalidValue('option', 'can abort the process; set it through C.zmq_setsockopt')
  checkSocketType(pointer, checked)
  checkNumberRange(checked, data)
  if (checked === SUBSCRIBE || checked === UNSUBSCRIBE) refuseLongSubscription('value', data)

  if (writeOption(pointer, checked, 'value', data) === -1) throw failure('zmq_setsockopt')
}

function takesText(option: number): boolean {
  return ['text', 'bytes', 'key'].includes(findOption(option)?.type ?? '')
}

function findOption(option: number): SocketOption | undefined {
  const name = findOptionName(option)
  return name && socketOptions[name]
}

/**
 * Rejects a number outside the option's valid range. libzmq would accept it, but the operating system would
 * refuse it later, and the socket would never connect.
 */
function checkNumberRange(option: number, value: Uint8Array): void {
  const known = findOption(option)
  if (known?.type !== 'int' || value.length !== 4) return
  const number = decodeInt(value)
  if (isInRange(number, known)) return
  throw new CzmqError(
    'EINVAL',
    `EINVAL: the option ${option} must be ${describeRange(known)}. Received ${number}`,
  )
}

/**
 * Rejects an option for the wrong socket type. libzmq would, for example, let a REP socket be raw and then
 * abort (`fq.cpp:112`).
 */
function checkSocketType(socket: Pointer, option: number): void {
  const types = findOption(option)?.sockets
  if (!types) return
  const type = C.zsocket_type_str(socket)
  if (types.includes(type)) return
  throw new CzmqError('ERR_CZMQ_SOCKET_TYPE', `The option ${option} does not apply to a ${type} socket`)
}
