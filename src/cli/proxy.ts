import { Proxy as SocketProxy } from '../index.ts'
import { catchSignals } from './ending.ts'
import { type OpenedSocket, resolveEndpoints, setUpSocket } from './opening.ts'
import { classifyError, EXIT_USAGE, Failure, UsageError } from './problems.ts'
import type { SecurityOptions } from './security.ts'
import { SOCKET_TYPES, type TypeName } from './socket-types.ts'
import { ProgressCounter } from './tally.ts'

/** The front-end and back-end socket types of each kind of proxy. */
const SOCKET_TYPES_BY_KIND = {
  'router-dealer': ['router', 'dealer'],
  'xsub-xpub': ['xsub', 'xpub'],
  'pull-push': ['pull', 'push'],
} as const satisfies Record<string, readonly [TypeName, TypeName]>

/** The valid values of `--type`. */
export const PROXY_KINDS: string[] = Object.keys(SOCKET_TYPES_BY_KIND)

/**
 * The sockets of a proxy, with their names in help texts. Each can be a CURVE server, a CURVE client or
 * unencrypted.
 */
export const PROXY_SOCKETS = { front: 'front-end', back: 'back-end', capture: 'capture socket' } as const
type ProxySocket = keyof typeof PROXY_SOCKETS

/** The options of `czmq proxy`. */
export interface ProxyOptions
  extends Partial<Record<`${ProxySocket}Allow`, string[]> & Record<`${ProxySocket}ServerKey`, string>> {
  type: keyof typeof SOCKET_TYPES_BY_KIND
  capture?: string | undefined
  certificate?: string | undefined
  allowExposed?: boolean | undefined
  maxMessageSize?: number | undefined
  verbose?: boolean | undefined
  quiet?: boolean | undefined
}

/** Forwards messages between two endpoints until a signal stops the command. */
export async function runProxy(front: string, back: string, options: ProxyOptions): Promise<void> {
  catchSignals()
  const { capture, quiet } = options
  checkSecurity(options)
  const [frontType, backType] = SOCKET_TYPES_BY_KIND[options.type]
  const frontEnd = await openProxySocket('front', frontType, front, options)
  const backEnd = await openProxySocket('back', backType, back, options)
  const copies = capture === undefined ? undefined : await openProxySocket('capture', 'pub', capture, options)
  const proxied = new SocketProxy(frontEnd.socket, backEnd.socket, { capture: copies?.socket })
  const tally = new ProgressCounter()
  const { frontEnd: one, backEnd: other } = proxied.statistics
  tally.show({}, quiet, () => ({
    messages: one.received.messages + other.received.messages,
    bytes: one.received.bytes + other.received.bytes,
  }))
  await proxied.run().finally(() => {
    for (const each of [frontEnd, backEnd, copies]) each?.peers.throwIfRejected()
  })
}

/**
 * Rejects security options that would have no effect, since the user would assume that messages are
 * encrypted.
 */
function checkSecurity(options: ProxyOptions): void {
  const secured = (Object.keys(PROXY_SOCKETS) as ProxySocket[]).filter((end) => isSecure(end, options))
  if (options.capture === undefined && secured.includes('capture'))
    throw new UsageError('--capture-allow and --capture-server-key need --capture')
  if (options.certificate !== undefined && secured.length === 0)
    throw new UsageError(
      '--certificate needs an option that selects a socket: --front-allow, --back-server-key, …',
    )
}

function isSecure(end: ProxySocket, options: ProxyOptions): boolean {
  return options[`${end}Allow`] !== undefined || options[`${end}ServerKey`] !== undefined
}

/** Opens one of the proxy's sockets. It binds by default, because other programs connect to a proxy. */
async function openProxySocket(
  end: ProxySocket,
  type: TypeName,
  endpoint: string,
  options: ProxyOptions,
): Promise<OpenedSocket> {
  const security: SecurityOptions = {
    allow: options[`${end}Allow`],
    serverKey: options[`${end}ServerKey`],
    allowExposed: options.allowExposed,
    certificate: isSecure(end, options) ? options.certificate : undefined,
  }

  try {
    const endpoints = resolveEndpoints([endpoint], {}, true)
    return await setUpSocket(SOCKET_TYPES[type].make(), endpoints, {
      verbose: options.verbose,
      maxMessageSize: options.maxMessageSize,
      ...security,
    })
  } catch (error) {
    throw renameOptionsInError(end, error)
  }
}

/** Rewrites the option names in an error for this socket, for example `--allow` to `--front-allow`. */
function renameOptionsInError(end: ProxySocket, error: unknown): unknown {
  const { code, message } = classifyError(error)
  if (message === null) return error
  const renamed = message.replace(/--(?=allow(?!-)|server-key)/g, `--${end}-`)
  return code === EXIT_USAGE ? new UsageError(renamed) : new Failure(renamed)
}
