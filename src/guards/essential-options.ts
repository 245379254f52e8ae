import * as zmq from '../raw/generated/constants.ts'
import { readBytes, readInt64, readInteger } from '../raw/io/socket-option-access.ts'
import type { Pointer } from '../raw/types.ts'
import { hasOption } from './unreadable-options.ts'

/** The settings without which an endpoint admits strangers or loses messages, so none may be set too late. */

/** An endpoint other than `inproc://`, and its socket. */
interface Endpoint {
  readonly socket: Pointer
  readonly action: 'bind' | 'connect'
  readonly address: string
}

export interface EssentialSetting {
  /** The options that turn the setting on. */
  readonly options: readonly number[]
  isOn(socket: Pointer): boolean
  /** Whether writing this value turns the setting on. By default, any value but zero does. */
  isOnWith?(value: Uint8Array): boolean
  /** Whether an endpoint has a use for the setting. By default, all do. */
  mattersTo?(endpoint: Endpoint): boolean
  /** Whether `czmq/v5-compat` only warns, because programs for zeromq.js 5 have worked without the setting. */
  readonly isOptionalInVersion5?: boolean
}

const SETTINGS: readonly EssentialSetting[] = [
  defineMechanism(zmq.PLAIN, [zmq.PLAIN_SERVER, zmq.PLAIN_USERNAME, zmq.PLAIN_PASSWORD]),
  defineMechanism(zmq.CURVE, [
    zmq.CURVE_SERVER,
    zmq.CURVE_PUBLICKEY,
    zmq.CURVE_SECRETKEY,
    zmq.CURVE_SERVERKEY,
  ]),
  defineMechanism(zmq.GSSAPI, [zmq.GSSAPI_SERVER, zmq.GSSAPI_PRINCIPAL, zmq.GSSAPI_SERVICE_PRINCIPAL]),
  { options: [zmq.ZAP_DOMAIN], isOn: (socket) => hasText(socket, zmq.ZAP_DOMAIN) },
  {
    options: [zmq.TCP_ACCEPT_FILTER],
    isOn: (socket) => hasOption(socket, 'tcpAcceptFilter'),
    mattersTo: ({ action, address }) => action === 'bind' && /^(?:tcp|wss?):/.test(address),
  },
  {
    options: [zmq.SOCKS_PROXY],
    isOn: (socket) => hasText(socket, zmq.SOCKS_PROXY),
    mattersTo: ({ action, address }) => action === 'connect' && /^(?:tcp|wss?):/.test(address),
  },
  {
    options: [zmq.MAXMSGSIZE],
    isOn: (socket) => readInt64(socket, zmq.MAXMSGSIZE) !== -1n,
    isOnWith: (value) => value.some((each) => each !== 0xff),
  },
  {
    options: [zmq.CONFLATE],
    isOn: (socket) => readInteger(socket, zmq.CONFLATE) === 1,
    isOptionalInVersion5: true,
  },
  {
    options: [zmq.PROBE_ROUTER],
    isOn: (socket) => hasOption(socket, 'probeRouter'),
    // A probe is sent when a queue is created. With `immediate` or after `bind`, that happens later
    mattersTo: ({ socket, action }) => action === 'connect' && readInteger(socket, zmq.IMMEDIATE) !== 1,
    isOptionalInVersion5: true,
  },
  {
    options: [zmq.ROUTING_ID],
    isOn: (socket) => (readBytes(socket, zmq.ROUTING_ID)?.length ?? 0) > 0,
    mattersTo: ({ socket, action }) => action === 'connect' && isAddressedById(socket),
    isOptionalInVersion5: true,
  },
]

function defineMechanism(mechanism: number, options: readonly number[]): EssentialSetting {
  return { options, isOn: (socket) => readInteger(socket, zmq.MECHANISM) === mechanism }
}

function hasText(socket: Pointer, option: number): boolean {
  return (readBytes(socket, option)?.length ?? 0) > 1
}

function isAddressedById(socket: Pointer): boolean {
  const type = readInteger(socket, zmq.TYPE)
  return type === zmq.DEALER || type === zmq.ROUTER
}

/** Returns the essential setting that an option belongs to. */
export function findSetting(option: number): EssentialSetting | undefined {
  return SETTINGS.find(({ options }) => options.includes(option))
}

/** Returns the essential settings that a socket has now. */
export function listSettings(socket: Pointer): readonly EssentialSetting[] {
  return SETTINGS.filter((each) => each.isOn(socket))
}

/** Whether writing a value would turn on a setting that the socket does not have. */
export function turnsOn(socket: Pointer, setting: EssentialSetting, value: Uint8Array | null): boolean {
  if (!value?.length || setting.isOn(socket)) return false
  return setting.isOnWith?.(value) ?? value.some((each) => each !== 0)
}
