import { type Socket, Proxy as SocketProxy } from '../index.ts'
import { catchSignals } from './ending.ts'
import { open, placesOf } from './opening.ts'
import { Failure, judged, USAGE, UsageError } from './problems.ts'
import type { SecurityOptions } from './security.ts'
import { TYPES, type TypeName } from './socket-types.ts'
import { Tally } from './tally.ts'

/** The front-end and back-end socket types of each kind of proxy. */
const KINDS = {
  'router-dealer': ['router', 'dealer'],
  'xsub-xpub': ['xsub', 'xpub'],
  'pull-push': ['pull', 'push'],
} as const satisfies Record<string, readonly [TypeName, TypeName]>

/** The valid values of `--type`. */
export const PROXY_KINDS: string[] = Object.keys(KINDS)

/**
 * The sockets of a proxy, with their names in help texts. Each can be a CURVE server, a CURVE client or
 * unencrypted.
 */
export const ENDS = { front: 'front-end', back: 'back-end', capture: 'capture socket' } as const
type End = keyof typeof ENDS

/** The options of `czmq proxy`. */
export interface ProxyOptions
  extends Partial<Record<`${End}Allow`, string[]> & Record<`${End}ServerKey`, string>> {
  type: keyof typeof KINDS
  capture?: string | undefined
  certificate?: string | undefined
  allowExposed?: boolean | undefined
  verbose?: boolean | undefined
  quiet?: boolean | undefined
}

/** Forwards messages between two endpoints until a signal stops the command. */
export async function proxy(front: string, back: string, options: ProxyOptions): Promise<void> {
  catchSignals()
  const { capture, quiet } = options
  checkSecurity(options)
  const [frontType, backType] = KINDS[options.type]
  const frontEnd = await socketOf('front', frontType, front, options)
  const backEnd = await socketOf('back', backType, back, options)
  const copies = capture === undefined ? undefined : await socketOf('capture', 'pub', capture, options)
  const proxied = new SocketProxy(frontEnd, backEnd, { capture: copies })
  const tally = new Tally()
  const { frontEnd: one, backEnd: other } = proxied.statistics
  tally.show({}, quiet, () => ({
    messages: one.received.messages + other.received.messages,
    bytes: one.received.bytes + other.received.bytes,
  }))
  await proxied.run()
}

/**
 * Rejects security options that would have no effect, since the user would assume that messages are
 * encrypted.
 */
function checkSecurity(options: ProxyOptions): void {
  const secured = (Object.keys(ENDS) as End[]).filter((end) => isSecure(end, options))
  if (options.capture === undefined && secured.includes('capture'))
    throw new UsageError('--capture-allow and --capture-server-key need --capture')
  if (options.certificate !== undefined && secured.length === 0)
    throw new UsageError(
      '--certificate needs an option that says for which socket: --front-allow, --back-server-key, …',
    )
}

function isSecure(end: End, options: ProxyOptions): boolean {
  return options[`${end}Allow`] !== undefined || options[`${end}ServerKey`] !== undefined
}

/** Opens one of the proxy's sockets. It binds by default, because other programs connect to a proxy. */
async function socketOf(end: End, type: TypeName, endpoint: string, options: ProxyOptions): Promise<Socket> {
  const security: SecurityOptions = {
    allow: options[`${end}Allow`],
    serverKey: options[`${end}ServerKey`],
    allowExposed: options.allowExposed,
    certificate: isSecure(end, options) ? options.certificate : undefined,
  }
  try {
    const places = placesOf([endpoint], {}, true)
    const { socket } = await open(TYPES[type].make(), places, { verbose: options.verbose, ...security })
    return socket
  } catch (error) {
    throw inWordsOf(end, error)
  }
}

/** Rewrites the option names in an error for this socket, for example `--allow` to `--front-allow`. */
function inWordsOf(end: End, error: unknown): unknown {
  const { code, message } = judged(error)
  if (message === null) return error
  const told = message.replace(/--(?=allow(?!-)|server-key)/g, `--${end}-`)
  return code === USAGE ? new UsageError(told) : new Failure(told)
}
