import { endpoint as checkedEndpoint, text } from '../common/arguments.ts'
import { checkFormat } from '../common/c-arguments.ts'
import { CzmqError, invalidType, invalidValue } from '../common/errors.ts'
import { forgetAddress } from '../endpoints/attached-addresses.ts'
import { bindFailure, checkBindable, checkedBind, checkedConnect } from '../endpoints/attaching.ts'
import { checkedUnbind } from '../endpoints/bound-endpoints.ts'
import { withNumericHost } from '../endpoints/host-names.ts'
import { failure } from '../guards/failure.ts'
import { refuseDisconnect } from '../guards/sockets.ts'
import { socketOf } from '../handles/handle.ts'
import type { Zsock } from '../handles/socket-kinds.ts'
import { C } from '../raw/index.ts'
import type { Pointer } from '../raw/types.ts'
import { zsockPointer } from './pointer.ts'

/** The dynamic ports of IANA. */
const FIRST_PORT = 49152
const LAST_PORT = 65535

/** `tcp://host:*`, `tcp://host:!`, and both with a range of ports: `*[60000-]`, `![-60000]`, `*[55000-55999]`. */
const EPHEMERAL = /^(tcp:\/\/.*:)([*!])(?:\[(\d*)-(\d*)\])?$/s

/** What {@link attach} does with an endpoint without `@` or `>`. */
export type Attachment = 'bind' | 'connect'

interface PortRange {
  /** The endpoint up to the port. */
  prefix: string
  first: number
  last: number
  random: boolean
}

/**
 * Binds a socket and returns its port; 0 for transports without ports. `tcp://127.0.0.1:*` takes the first free port from
 * 49152 on, `:!` a random one; `:*[60000-]`, `:![-60000]` and `:*[55000-55999]` limit where it looks. `tcp://127.0.0.1:0`
 * takes one that the system chooses.
 *
 * C: `zsock_bind`
 * @throws TypeError `ERR_INVALID_ARG_VALUE` for a malformed endpoint or range, RangeError `ERR_OUT_OF_RANGE` for a port
 *   above 65535.
 * @throws {@link CzmqError} `EADDRINUSE`, `EADDRNOTAVAIL`, `ENODEV`, `EPROTONOSUPPORT`, `EINVAL`, `EACCES`, …
 */
export function bind(self: Zsock, address: string): number
export function bind(self: Zsock, address: string, ...extra: unknown[]): number {
  checkFormat('zsock.bind(socket, address)', address, extra)
  const pointer = zsockPointer(self)
  const checked = checkedEndpoint('address', address)
  const socket = socketOf(self, 'self')
  const numeric = withNumericHost(socket, checked)
  const range = portRange('address', numeric)
  const bindOnce = (tried: string): number => {
    const port = C.zsock_bind(pointer, '%s', tried)
    if (port === -1) throw bindFailure('zsock_bind', socket, checked, tried)
    return port
  }
  return checkedBind({ handle: self, socket }, checked, () =>
    range ? bindWithin(range, bindOnce) : bindOnce(numeric) || portOf(pointer, checked),
  ).result
}

/** An endpoint that this socket may be told to bind to. */
function bindable(self: Zsock, name: string, value: unknown): string {
  const checked = checkedEndpoint(name, value)
  checkBindable(socketOf(self, 'self'), checked)
  portRange(name, checked)
  return checked
}

function portRange(name: string, address: string): PortRange | null {
  const found = EPHEMERAL.exec(address)
  if (!found) return null
  const [, prefix = '', mark, least, most] = found
  const first = Number(least || FIRST_PORT)
  const last = Number(most || LAST_PORT)
  if (first < 1 || last > LAST_PORT || first > last) {
    throw invalidValue(
      name,
      `must name ports from 1 to 65535, the lower one first; it names ${first}-${last}`,
    )
  }
  return { prefix, first, last, random: mark === '!' }
}

/** The port that the system has chosen; 0 for transports without ports. */
function portOf(pointer: Pointer<'zsock_t'>, address: string): number {
  if (!/^(tcp|udp|ws|wss):/.test(address)) return 0
  return Number(/:(\d+)(?:\/.*)?$/.exec(C.zsock_last_endpoint(pointer) ?? '')?.[1] ?? 0)
}

/**
 * Tries one port after the other, here and not in C, which would go on after a failure that no port avoids: with a
 * host that cannot be resolved, for minutes.
 */
function bindWithin({ prefix, first, last, random }: PortRange, bindOnce: (tried: string) => number): number {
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
 * The endpoint that the socket was bound to last, as it was given, with the port that was found for `*` or `!`;
 * `null` before.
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
 * @throws {@link CzmqError} `ENOENT` when the socket is not bound to it, `EINVAL`, `EPROTONOSUPPORT`; `ENOTSUP` when
 *   a ROUTER or a REP is connected to it inside the process.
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
 * Connects a socket; the connection itself is made in the background, and again when it breaks.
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
 * Ends the connections to an endpoint.
 *
 * C: `zsock_disconnect`
 * @throws {@link CzmqError} `ENOENT` when the socket is not connected to it, `EINVAL`, `EPROTONOSUPPORT`; `ENOTSUP` for
 *   `inproc://` of a ROUTER or a REP.
 */
export function disconnect(self: Zsock, address: string): void
export function disconnect(self: Zsock, address: string, ...extra: unknown[]): void {
  checkFormat('zsock.disconnect(socket, address)', address, extra)
  const pointer = zsockPointer(self)
  const checked = checkedEndpoint('address', address)
  refuseDisconnect(socketOf(self, 'self'), checked)
  forgetAddress(self, checked)
  if (C.zsock_disconnect(pointer, '%s', checked) === -1)
    throw failure('zsock_disconnect', { address: checked })
}

/**
 * Binds and connects a socket to a list of endpoints with commas between: `'@tcp://127.0.0.1:*,>inproc://there'`. `@`
 * binds and `>` connects; an endpoint without either does what `otherwise` says. All are checked first; when one
 * fails, those before it stay attached.
 *
 * C: `zsock_attach`, where `otherwise` is the boolean `serverish`
 * @param endpoints - `''` attaches to nothing. An endpoint with a comma in it is for {@link bind} or {@link connect}.
 * @throws TypeError, RangeError, {@link CzmqError} As {@link bind} and {@link connect}.
 */
export function attach(self: Zsock, endpoints: string, otherwise: Attachment): void {
  zsockPointer(self)
  if (otherwise !== 'bind' && otherwise !== 'connect') {
    throw invalidType('otherwise', "'bind' or 'connect'", otherwise)
  }
  for (const [action, address] of attachments(self, text('endpoints', endpoints), otherwise)) {
    if (action === 'bind') bind(self, address)
    else connect(self, address)
  }
}

function attachments(self: Zsock, endpoints: string, otherwise: Attachment): [Attachment, string][] {
  if (endpoints === '') return []
  return endpoints.split(',').map((each) => {
    const action = each.startsWith('@') ? 'bind' : each.startsWith('>') ? 'connect' : otherwise
    const address = each.replace(/^[@>]/, '')
    return [
      action,
      action === 'bind' ? bindable(self, 'endpoints', address) : checkedEndpoint('endpoints', address),
    ]
  })
}
