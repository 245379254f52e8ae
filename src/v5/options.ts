import { invalidValue } from '../common/errors.ts'
import type { Socket } from '../sockets/base/socket.ts'
import * as zmq from './constants.ts'
import type { OptionProperties } from './properties.ts'

/** The numbers of the options that have a short name. Each is also a property of the sockets. */
export const options: Readonly<Record<keyof OptionProperties, number>> = {
  _fd: zmq.ZMQ_FD,
  _ioevents: zmq.ZMQ_EVENTS,
  _receiveMore: zmq.ZMQ_RCVMORE,
  _subscribe: zmq.ZMQ_SUBSCRIBE,
  _unsubscribe: zmq.ZMQ_UNSUBSCRIBE,
  affinity: zmq.ZMQ_AFFINITY,
  backlog: zmq.ZMQ_BACKLOG,
  connect_timeout: zmq.ZMQ_CONNECT_TIMEOUT,
  curve_publickey: zmq.ZMQ_CURVE_PUBLICKEY,
  curve_secretkey: zmq.ZMQ_CURVE_SECRETKEY,
  curve_server: zmq.ZMQ_CURVE_SERVER,
  curve_serverkey: zmq.ZMQ_CURVE_SERVERKEY,
  heartbeat_ivl: zmq.ZMQ_HEARTBEAT_IVL,
  heartbeat_timeout: zmq.ZMQ_HEARTBEAT_TIMEOUT,
  heartbeat_ttl: zmq.ZMQ_HEARTBEAT_TTL,
  identity: zmq.ZMQ_IDENTITY,
  last_endpoint: zmq.ZMQ_LAST_ENDPOINT,
  linger: zmq.ZMQ_LINGER,
  mechanism: zmq.ZMQ_MECHANISM,
  plain_password: zmq.ZMQ_PLAIN_PASSWORD,
  plain_server: zmq.ZMQ_PLAIN_SERVER,
  plain_username: zmq.ZMQ_PLAIN_USERNAME,
  rate: zmq.ZMQ_RATE,
  rcvbuf: zmq.ZMQ_RCVBUF,
  reconnect_ivl: zmq.ZMQ_RECONNECT_IVL,
  recovery_ivl: zmq.ZMQ_RECOVERY_IVL,
  sndbuf: zmq.ZMQ_SNDBUF,
  zap_domain: zmq.ZMQ_ZAP_DOMAIN,
}

/** An option: the number of a `ZMQ_…` constant, or a short name. */
export type Option = number | keyof OptionProperties

/** The value of a socket option. */
export type OptionValue = number | boolean | string | Uint8Array | null

const STRING_OPTIONS: readonly number[] = [
  ...[zmq.ZMQ_IDENTITY, zmq.ZMQ_LAST_ENDPOINT, zmq.ZMQ_TCP_ACCEPT_FILTER, zmq.ZMQ_ZAP_DOMAIN],
  ...[zmq.ZMQ_SUBSCRIBE, zmq.ZMQ_UNSUBSCRIBE, zmq.ZMQ_PLAIN_USERNAME, zmq.ZMQ_PLAIN_PASSWORD],
  ...[zmq.ZMQ_CURVE_PUBLICKEY, zmq.ZMQ_CURVE_SECRETKEY, zmq.ZMQ_CURVE_SERVERKEY],
]

/** The protected methods of `Socket` that get and set options by number. */
interface NumberedOptions {
  getInt32Option: (option: number) => number
  getStringOption: (option: number) => string | null
  setInt32Option: (option: number, value: unknown) => void
  setStringOption: (option: number, value: unknown) => void
}

export function getOption(socket: Socket, option: Option): number | string | null {
  const number = toOptionNumber(option)
  // Unlike libzmq's option, `readable` includes messages that were read ahead
  if (number === zmq.ZMQ_EVENTS)
    return (socket.readable ? zmq.ZMQ_POLLIN : 0) | (socket.writable ? zmq.ZMQ_POLLOUT : 0)
  const numbered = socket as unknown as NumberedOptions
  return STRING_OPTIONS.includes(number) ? numbered.getStringOption(number) : numbered.getInt32Option(number)
}

export function setOption(socket: Socket, option: Option, value: unknown): void {
  const numbered = socket as unknown as NumberedOptions
  if (typeof value === 'number' || typeof value === 'boolean')
    numbered.setInt32Option(toOptionNumber(option), Math.trunc(Number(value)))
  else numbered.setStringOption(toOptionNumber(option), value)
}

function toOptionNumber(option: Option): number {
  if (typeof option === 'number') return option
  if (typeof option === 'string' && Object.hasOwn(options, option)) return options[option]
  throw invalidValue('option', 'must be a ZMQ_ constant, or a name in options')
}
