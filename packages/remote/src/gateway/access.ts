import { createHash, timingSafeEqual } from 'node:crypto'
import type { Context } from '../client/context.ts'
import { ConfigurationError } from '../common/errors.ts'

const MIN_KEY_LENGTH = 16

/** The key that callers of a gateway must send. */
export class GatewayKey {
  readonly #digest: Buffer

  /**
   * Stores a hash of the key, for comparison with the keys that clients send.
   *
   * @throws {@link ConfigurationError} if the key is too short.
   */
  constructor(key: string) {
    if (key.length < MIN_KEY_LENGTH)
      throw new ConfigurationError(`The key of a gateway must have at least ${MIN_KEY_LENGTH} characters`)
    this.#digest = sha256(key)
  }

  /** Compares `candidate` with the key in constant time. */
  matches(candidate: unknown): boolean {
    return typeof candidate === 'string' && timingSafeEqual(sha256(candidate), this.#digest)
  }
}

function sha256(text: string): Buffer {
  return createHash('sha256').update(text).digest()
}

/**
 * Returns whether a host, with or without a port, is a loopback address. Returns null for an invalid host.
 */
export function isLoopback(host: string): boolean | null {
  if (/[\s/?#@\\]/.test(host) || !URL.canParse(`http://${host}`)) return null
  const name = new URL(`http://${host}`).hostname.replace(/\.$/, '')
  return name === 'localhost' || /^127\.\d+\.\d+\.\d+$/.test(name) || /^\[::(1|ffff:7f\w\w:\w+)\]$/.test(name)
}

/** Whether other machines may reach a server that listens on this host. */
export function isPublic(host: string): boolean {
  return isLoopback(host.replace(/^[^[]*:.*$/, '[$&]')) !== true
}

/** Throws a {@link ConfigurationError} if the port is not an integer from 0 to 65535. */
export function checkPort(port: number): void {
  if (!Number.isInteger(port) || port < 0 || port > 65_535)
    throw new ConfigurationError(`${port} is not a port number`)
}

/** Throws a {@link ConfigurationError} if the context has no nameservers. */
export function checkHasNameserver({ nameservers }: { nameservers: readonly string[] }): void {
  if (nameservers.length === 0)
    throw new ConfigurationError(
      'A gateway needs a nameserver to find services. Set the option nameserver of its context',
    )
}

/**
 * Throws a {@link ConfigurationError} if a gateway that checks no caller would lend its context's identity.
 *
 * @param remedy - How to make the gateway check its callers.
 */
export function checkLendsNoIdentity(context: Context, insecure: boolean | undefined, remedy: string): void {
  if (context.hasCredentials && insecure !== true)
    throw new ConfigurationError(
      `Every program on this machine could call services with the gateway's certificate, token or handshake data: ${remedy}, or set insecure: true`,
    )
}
