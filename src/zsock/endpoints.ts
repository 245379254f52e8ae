import { endpoint as checkedEndpoint, text } from '../common/arguments.ts'
import { checkFormat } from '../common/c-arguments.ts'
import { CzmqError, invalidType, invalidValue } from '../common/errors.ts'
import { bindFailure, checkBindable, checkedBind, checkedConnect } from '../endpoints/attaching.ts'
import { checkedUnbind, detach } from '../endpoints/detaching.ts'
import { failure } from '../guards/failure.ts'
import { refuseDisconnect } from '../guards/sockets.ts'
import { socketOf } from '../handles/handle.ts'
import type { Zsock } from '../handles/socket-kinds.ts'
import { C } from '../raw/index.ts'
import type { Pointer } from '../raw/types.ts'
import { zsockPointer } from './pointer.ts'

/** IANA's range of dynamic ports. */
const FIRST_DYNAMIC_PORT = 49152
const LAST_DYNAMIC_PORT = 65535

/**
 * Matches `tcp://host:*` or `tcp://host:!`, with an optional port range: `*[60000-]`, `![-60000]`,
 * `*[55000-55999]`.
 */
const WILDCARD_PORT = /^(tcp:\/\/.*:)([*!])(?:\[(\d*)-(\d*)\])?$/s

/** The action that {@link attach} takes for an endpoint without `@` or `>`. */
export type Attachment = 'bind' | 'connect'

interface PortRange {
  /** The part of the endpoint before the port. */
  prefix: string
  first: number
  last: number
  random: boolean
}

/**
 * Binds a socket and returns its port, or 0 for a transport without ports. In place of a TCP port, you can
 * write:
 *
 * - `*` for the first free port from 49152, or `!` for a random free port;
 * - either with a range to search: `*[60000-]`, `![-60000]`, `*[55000-55999]`;
 * - `0` to let the system choose.
 *
 * C: `zsock_bind`
 * @throws TypeError `ERR_INVALID_ARG_VALUE` for a malformed endpoint or range, RangeError `ERR_OUT_OF_RANGE`
 *   for a port above 65535.
 * @throws {@link CzmqError} `EADDRINUSE`, `EADDRNOTAVAIL`, `ENODEV`, `EPROTONOSUPPORT`, `EINVAL`, `EACCES`, …
 */
export function bind(self: Zsock, address: string): number
export function bind(self: Zsock, address: string, ...extra: unknown[]): number {
  checkFormat('zsock.bind(socket, address)', address, extra)
  const pointer = zsockPointer(self)
  const checked = checkedEndpoint('address', address)
  const socket = socketOf(self, 'self')

  const range = parsePortRange('address', checked)

  const bindOnce = (tried: string): number => {
    const port = C.zsock_bind(pointer, '%s', tried)
    if (port === -1) throw bindFailure('zsock_bind', socket, checked, tried)
    return port
  }
  return checkedBind({ handle: self, socket }, checked, () =>
    range ? bindInRange(range, bindOnce) : bindOnce(checked) || readBoundPort(pointer, checked),
  ).result
}

/** Checks that the socket can bind to an endpoint, without binding it. */
function checkBindEndpoint(self: Zsock, name: string, value: unknown): string {
  const checked = checkedEndpoint(name, value)
  checkBindable(socketOf(self, 'self'), checked)
  parsePortRange(name, checked)
  return checked
}

function parsePortRange(name: string, address: string): PortRange | null {
  const found = WILDCARD_PORT.exec(address)
  if (!found) return null
  const [, prefix = '', mark, low, high] = found
  const first = Number(low || FIRST_DYNAMIC_PORT)
  const last = Number(high || LAST_DYNAMIC_PORT)
  if (first < 1 || last > LAST_DYNAMIC_PORT || first > last) {
    throw invalidValue(
      name,
      `must name ports from 1 to 65535, the lower one first; it names ${first}-${last}`,
    )
  }
  return { prefix, first, last, random: mark === '!' }
}

/** Returns the port that the system chose, or 0 for a transport without ports. */
function readBoundPort(pointer: Pointer<'zsock_t'>, address: string): number {
  if (!/^(tcp|udp|ws|wss):/.test(address)) return 0
  return Number(/:(\d+)(?:\/.*)?$/.exec(C.zsock_last_endpoint(pointer) ?? '')?.[1] ?? 0)
}

/**
 * Tries each port in a range. C's own loop continues after any error, which takes minutes if the host cannot
 * be resolved.
 */
function bindInRange(
  { prefix, first, last, random }: PortRange,
  bindOnce: (tried: string) => number,
): number {
  const count = last - first + 1
  const start = random ? Math.floor(Math.random() * count) : 0
  for (let step = 0; ; step++) {
    try {
      return bindOnce(`${prefix}${first + ((start + step) % count)}`)
    } catch (error) {
      const isTaken = error instanceof CzmqError && (error.code === 'EADDRINUSE' || error.code === 'EACCES')
      if (!isTaken || step === count - 1) throw error
    }
  }
}

/**
 * Returns the endpoint of the last {@link bind}, with the actual port in place of `*` or `!`. Returns `null`
 * if the socket has not been bound.
 *
 * C: `zsock_endpoint`
 */
export function endpoint(self: Zsock): string | null {
  return C.zsock_endpoint(zsockPointer(self))
}

/**
 * Stops listening on an endpoint.
 *
 * C: `zsock_unbind`
 * @param address - As it was given to {@link bind}, or as {@link endpoint} reports it, with the real port.
 * @throws {@link CzmqError} `ENOENT` when the socket is not bound to it, `EINVAL`, `EPROTONOSUPPORT`;
 *   `ENOTSUP` when a ROUTER or REP socket is connected to it over `inproc://`.
 */
export function unbind(self: Zsock, address: string): void
export function unbind(self: Zsock, address: string, ...extra: unknown[]): void {
  checkFormat('zsock.unbind(socket, address)', address, extra)
  const pointer = zsockPointer(self)
  const checked = checkedEndpoint('address', address)
  checkedUnbind(self, socketOf(self, 'self'), checked, (real) => {
    if (C.zsock_unbind(pointer, '%s', real) === -1) throw failure('zsock_unbind', { address: checked })
  })
}

/**
 * Connects a socket to an endpoint. It connects in the background, and reconnects automatically.
 *
 * C: `zsock_connect`
 * @throws {@link CzmqError} `EINVAL`, `EPROTONOSUPPORT`, `ENOCOMPATPROTO`, `EMFILE`.
 */
export function connect(self: Zsock, address: string): void
export function connect(self: Zsock, address: string, ...extra: unknown[]): void {
  checkFormat('zsock.connect(socket, address)', address, extra)
  const pointer = zsockPointer(self)
  const checked = checkedEndpoint('address', address)
  checkedConnect({ handle: self, socket: socketOf(self, 'self') }, checked, () => {
    if (C.zsock_connect(pointer, '%s', checked) === -1) throw failure('zsock_connect', { address: checked })
  })
}

/**
 * Disconnects a socket from an endpoint.
 *
 * C: `zsock_disconnect`
 * @throws {@link CzmqError} `ENOENT` when the socket is not connected to it, `EINVAL`, `EPROTONOSUPPORT`;
 *   `ENOTSUP` for an `inproc://` endpoint of a ROUTER or REP socket.
 */
export function disconnect(self: Zsock, address: string): void
export function disconnect(self: Zsock, address: string, ...extra: unknown[]): void {
  checkFormat('zsock.disconnect(socket, address)', address, extra)
  const pointer = zsockPointer(self)
  const checked = checkedEndpoint('address', address)
  refuseDisconnect(socketOf(self, 'self'), checked)
  detach(self, checked, () => {
    if (C.zsock_disconnect(pointer, '%s', checked) === -1)
      throw failure('zsock_disconnect', { address: checked })
  })
}

/**
 * Binds and connects a socket to a comma-separated list of endpoints, such as
 * `'@tcp://127.0.0.1:*,>inproc://workers'`. The prefix `@` binds and `>` connects; `otherwise` applies to
 * endpoints without a prefix. All endpoints are validated first. If one then fails, the earlier ones stay
 * attached.
 *
 * C: `zsock_attach`, where `otherwise` is the boolean `serverish`
 * @param endpoints - `''` attaches nothing. For an endpoint that contains a comma, use {@link bind} or
 *   {@link connect}.
 * @throws TypeError, RangeError, {@link CzmqError} As {@link bind} and {@link connect}.
 */
export function attach(self: Zsock, endpoints: string, otherwise: Attachment): void {
  zsockPointer(self)
  if (otherwise !== 'bind' && otherwise !== 'connect') {
    throw invalidType('otherwise', "'bind' or 'connect'", otherwise)
  }
  for (const [action, address] of parseAttachments(self, text('endpoints', endpoints), otherwise)) {
    if (action === 'bind') bind(self, address)
    else connect(self, address)
  }
}

function parseAttachments(self: Zsock, endpoints: string, otherwise: Attachment): [Attachment, string][] {
  if (endpoints === '') return []
  return endpoints.split(',').map((each) => {
    const action = each.startsWith('@') ? 'bind' : each.startsWith('>') ? 'connect' : otherwise
    const address = each.replace(/^[@>]/, '')
    return [
      action,
      action === 'bind'
        ? checkBindEndpoint(self, 'endpoints', address)
        : checkedEndpoint('endpoints', address),
    ]
  })
}
