import { Context, type Socket, zctx, zmq, zsocket } from '../../src/index.ts'
import type { OptionName } from '../../src/raw/io/socket-options.ts'
import { socketOptions } from '../../src/raw/io/socket-options.ts'
import {
  findAccessor,
  type OptionNamespace,
  optionNamespaces,
  setterName,
  toCamelCase,
} from '../zsocket/option-spaces.ts'

/** A socket for tests that apply to every API. */
export interface AnyApiSocket {
  set(option: OptionName, value: unknown): void
  bind(address: string): void
  connect(address: string): void
  /** The number of the security mechanism. */
  mechanism(): number
}

/** One of the socket APIs. */
export interface Api {
  readonly name: string
  /** Runs `use` with a new socket of this type, and closes it. */
  readonly withSocket: (type: number, use: (socket: AnyApiSocket) => void) => void
}

/** The properties of asynchronous sockets whose names differ from those in C. */
const PROPERTIES: Partial<Record<OptionName, string>> = {
  curve_publickey: 'curvePublicKey',
  curve_secretkey: 'curveSecretKey',
  curve_serverkey: 'curveServerKey',
  maxmsgsize: 'maxMessageSize',
  identity: 'routingId',
}

const asyncApi: Api = {
  name: 'asynchronous sockets',
  withSocket(type, use) {
    using context = new Context()
    using socket: Socket = context.socket(type as typeof zmq.DEALER)
    use({
      set: (option, value) => {
        if (!Reflect.set(socket, PROPERTIES[option] ?? toCamelCase(option), value)) throw new Error(option)
      },
      bind: (address) => socket.bindSync(address),
      connect: (address) => socket.connect(address),
      mechanism: () => [null, 'plain', 'curve', 'gssapi'].indexOf(socket.securityMechanism),
    })
  },
}

function apiOf(space: OptionNamespace): Api {
  return {
    name: space.name,
    withSocket: (type, use) =>
      space.withSocket(type, (socket) =>
        use({
          set: (option, value) => findAccessor(space, setterName(option))(socket, value),
          bind: (address) => findAccessor(space, 'bind')(socket, address),
          connect: (address) => findAccessor(space, 'connect')(socket, address),
          mechanism: () => Number(findAccessor(space, 'mechanism')(socket)),
        }),
      ),
  }
}

const setsockoptApi: Api = {
  name: 'zmq.setsockopt',
  withSocket(type, use) {
    const context = zctx.new()
    const socket = zsocket.new(context, type)
    try {
      use({
        set: (option, value) =>
          zmq.setsockopt(socket, socketOptions[option].number ?? -1, encodeOption(option, value)),
        bind: (address) => zsocket.bind(socket, address),
        connect: (address) => zsocket.connect(socket, address),
        mechanism: () => zsocket.mechanism(socket),
      })
    } finally {
      zctx.destroy(context)
    }
  },
}

function encodeOption(option: OptionName, value: unknown): Uint8Array {
  if (typeof value === 'string') return Buffer.from(value)
  if (value instanceof Uint8Array) return value
  const isWide = socketOptions[option].type === 'int64'
  return new Uint8Array(
    (isWide ? BigInt64Array.of(BigInt(Number(value))) : Int32Array.of(Number(value))).buffer,
  )
}

/** Every API by which a program can set options. */
export const apis: readonly Api[] = [asyncApi, ...optionNamespaces.map(apiOf), setsockoptApi]
