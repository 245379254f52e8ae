import { createHash } from 'node:crypto'
import { networkInterfaces } from 'node:os'
import { Beacon, type BeaconOptions } from 'czmq'
import { ServiceNotAvailable } from '../common/errors.ts'
import { isLocal } from './curve.ts'

/** The options for announcing and discovering nameservers. */
export interface DiscoveryOptions extends Partial<BeaconOptions> {
  /** The interval between two announcements in milliseconds. Default: 1000. */
  interval?: number
  /** How many milliseconds to search for a nameserver. Default: 5000. */
  timeout?: number
}

/** The default UDP port of announcements. */
const DEFAULT_PORT = 9092
const DEFAULT_TIMEOUT_MS = 5000
const ANNOUNCEMENT_PREFIX = 'czmq-names 1 '
const NO_KEY_FINGERPRINT = '-'
/**
 * The maximum number of announcements that are verified at once, so that forged ones cannot make us connect
 * to countless addresses.
 */
const MAX_CONCURRENT_CHECKS = 16
/** The delay before an address that failed verification is tried again. */
const RECHECK_DELAY_MS = 1000
const RECEIVE_TIMEOUT_MS = 500

/**
 * Returns the hash of a key that announcements carry instead of the key itself. A client can match the hash
 * against keys that it already has, but cannot get a key from it. This is deliberate, because anyone can send
 * an announcement.
 */
function fingerprint(key: string): string {
  return createHash('sha256').update(key).digest('hex').slice(0, 32)
}

function createBeacon({ port = DEFAULT_PORT, interface: name, group }: DiscoveryOptions): Beacon {
  return new Beacon({ port, interface: name, group })
}

/**
 * Announces a nameserver's address and the fingerprint of its key.
 *
 * @returns The beacon, which announces until it is closed.
 */
export function announce(address: string, key: string | null, options: DiscoveryOptions): Beacon {
  const beacon = createBeacon(options)
  try {
    beacon.publish(
      `${ANNOUNCEMENT_PREFIX}${key === null ? NO_KEY_FINGERPRINT : fingerprint(key)} ${address}`,
      {
        interval: options.interval,
      },
    )
    return beacon
  } catch (error) {
    beacon.close()
    throw error
  }
}

/** Verifies an announced address. Rejects if the verification fails, and stops when the signal is aborted. */
export type VerifyNameserver = (address: string, signal: AbortSignal) => Promise<unknown>

/**
 * Discovers a nameserver. With `keys`, it accepts only a nameserver that proves to have one of them, because
 * anyone can send announcements. Without keys, it accepts only a nameserver that has none.
 *
 * @throws {@link ServiceNotAvailable} (rejects with) if none is found in time.
 */
export async function discoverNameserver(
  keys: readonly string[],
  options: DiscoveryOptions & { signal: AbortSignal },
  verify: VerifyNameserver,
): Promise<string> {
  const beacon = createBeacon(options)
  const controller = new AbortController()
  const end = (): void => controller.abort()
  options.signal.addEventListener('abort', end)

  try {
    beacon.subscribe(ANNOUNCEMENT_PREFIX)
    const nameserverSearch = new NameserverSearch(beacon, keys, (address) =>
      verify(address, controller.signal),
    )
    return await nameserverSearch.run(options.timeout ?? DEFAULT_TIMEOUT_MS, options.signal)
  } finally {
    controller.abort()
    options.signal.removeEventListener('abort', end)
    beacon.close()
  }
}

class NameserverSearch {
  readonly #beacon: Beacon
  readonly #keys: ReadonlyMap<string, string>
  readonly #verify: (address: string) => Promise<unknown>
  readonly #verifying = new Set<string>()
  readonly #otherNameservers = new Set<string>()
  #found: string | null = null
  #lastError: unknown

  constructor(beacon: Beacon, keys: readonly string[], verify: (address: string) => Promise<unknown>) {
    this.#beacon = beacon
    this.#keys = new Map(keys.map((each) => [fingerprint(each), each]))
    this.#verify = verify
  }

  async run(timeout: number, signal: AbortSignal): Promise<string> {
    const deadline = performance.now() + timeout
    while (this.#found === null) {
      const remainingMs = deadline - performance.now()
      if (remainingMs <= 0 || signal.aborted) throw this.#createNotFoundError(timeout)
      // Use a short timeout, so that a completed verification is noticed between announcements
      const received = await this.#beacon
        .receive({ timeout: Math.ceil(Math.min(remainingMs, RECEIVE_TIMEOUT_MS)) })
        .catch(() => null)
      if (received) this.#handleAnnouncement(String(received.data), received.address)
    }
    return this.#found
  }

  #createNotFoundError(timeout: number): ServiceNotAvailable {
    const hint =
      this.#otherNameservers.size > 0
        ? `; others announce themselves: ${[...this.#otherNameservers].join(', ')}`
        : ''
    return new ServiceNotAvailable(`No nameserver was found within ${timeout} ms${hint}`, {
      cause: this.#lastError,
    })
  }

  #handleAnnouncement(announcement: string, sender: string): void {
    const address = this.#parseAnnouncement(announcement, sender)
    if (address === null || this.#verifying.has(address) || this.#verifying.size >= MAX_CONCURRENT_CHECKS)
      return
    this.#verifying.add(address)
    this.#verify(address).then(
      () => {
        this.#found ??= address
      },
      (error) => {
        this.#lastError = error
        setTimeout(() => this.#verifying.delete(address), RECHECK_DELAY_MS).unref()
      },
    )
  }

  /**
   * Returns the announced address, followed by the key that the nameserver must prove to have, if any.
   * Returns null if the announcement is malformed, its address is unreachable, or its key is not one that is
   * wanted.
   */
  #parseAnnouncement(announcement: string, sender: string): string | null {
    const [keyFingerprint = '', announced = '', ...extraFields] = announcement
      .slice(ANNOUNCEMENT_PREFIX.length)
      .split(' ')
    const address = getReachableAddress(announced, sender)
    if (extraFields.length > 0 || address === null) return null
    const key = this.#keys.get(keyFingerprint)
    if (key !== undefined) return `${address}#${key}`
    if (keyFingerprint === NO_KEY_FINGERPRINT && this.#keys.size === 0) return address
    if (this.#otherNameservers.size < MAX_CONCURRENT_CHECKS) this.#otherNameservers.add(address)
    return null
  }
}

/** Returns the address at which an announced nameserver can be reached from here, or null if it cannot. */
function getReachableAddress(announced: string, sender: string): string | null {
  const [, port] = /^tcp:\/\/(?:\*|0\.0\.0\.0|\[::\]):(\d+)$/.exec(announced) ?? []
  if (port !== undefined) return `tcp://${sender.includes(':') ? `[${sender}]` : sender}:${port}`
  if (!/^tcp:\/\/[\w.%:[\]-]+:\d+$/.test(announced)) return null
  return isLocal(announced) && !isOwnAddress(sender) ? null : announced
}

function isOwnAddress(address: string): boolean {
  if (address.startsWith('127.')) return true
  const [addressWithoutZone] = address.split('%')
  return Object.values(networkInterfaces()).some((each) =>
    each?.some((entry) => entry.address === addressWithoutZone),
  )
}
