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
const PORT = 9092
const TIMEOUT = 5000
const MARK = 'czmq-names 1 '
const WITHOUT_KEY = '-'
/**
 * The maximum number of announcements that are verified at once, so that forged ones cannot make us connect
 * to countless addresses.
 */
const MOST_AT_ONCE = 16
/** The delay before an address that failed verification is tried again. */
const AGAIN = 1000
const RECEIVE = 500

/**
 * Returns a hash that identifies a key to peers that already have it. Beacons carry this hash and not the
 * key, because an announcement proves nothing, and must not tempt anyone to trust a key in it.
 */
function fingerprint(key: string): string {
  return createHash('sha256').update(key).digest('hex').slice(0, 32)
}

function beaconOf({ port = PORT, interface: name, group }: DiscoveryOptions): Beacon {
  return new Beacon({ port, interface: name, group })
}

/**
 * Announces a nameserver's address and the fingerprint of its key.
 *
 * @returns The beacon, which announces until it is closed.
 */
export function announce(address: string, key: string | null, options: DiscoveryOptions): Beacon {
  const beacon = beaconOf(options)
  try {
    beacon.publish(`${MARK}${key === null ? WITHOUT_KEY : fingerprint(key)} ${address}`, {
      interval: options.interval,
    })
    return beacon
  } catch (error) {
    beacon.close()
    throw error
  }
}

/** Verifies an announced address. Rejects if the verification fails, and stops when the signal is aborted. */
export type Prove = (address: string, signal: AbortSignal) => Promise<unknown>

/**
 * Discovers a nameserver. With `keys`, it accepts only a nameserver that proves to have one of them, because
 * anyone can send announcements. Without keys, it accepts only a nameserver that has none.
 *
 * @throws {@link ServiceNotAvailable} (rejects with) if none is found in time.
 */
export async function search(
  keys: readonly string[],
  options: DiscoveryOptions & { signal: AbortSignal },
  prove: Prove,
): Promise<string> {
  const beacon = beaconOf(options)
  const over = new AbortController()
  const end = (): void => over.abort()
  options.signal.addEventListener('abort', end)
  try {
    beacon.subscribe(MARK)
    const one = new Search(beacon, keys, (address) => prove(address, over.signal))
    return await one.found(options.timeout ?? TIMEOUT, options.signal)
  } finally {
    over.abort()
    options.signal.removeEventListener('abort', end)
    beacon.close()
  }
}

class Search {
  readonly #beacon: Beacon
  readonly #keys: ReadonlyMap<string, string>
  readonly #prove: (address: string) => Promise<unknown>
  readonly #trying = new Set<string>()
  readonly #others = new Set<string>()
  #found: string | null = null
  #problem: unknown

  constructor(beacon: Beacon, keys: readonly string[], prove: (address: string) => Promise<unknown>) {
    this.#beacon = beacon
    this.#keys = new Map(keys.map((each) => [fingerprint(each), each]))
    this.#prove = prove
  }

  async found(timeout: number, signal: AbortSignal): Promise<string> {
    const end = performance.now() + timeout
    while (this.#found === null) {
      const left = end - performance.now()
      if (left <= 0 || signal.aborted) throw this.#nobody(timeout)
      // Use a short timeout, so that a completed verification is noticed between announcements
      const received = await this.#beacon
        .receive({ timeout: Math.ceil(Math.min(left, RECEIVE)) })
        .catch(() => null)
      if (received) this.#hear(String(received.data), received.address)
    }
    return this.#found
  }

  #nobody(timeout: number): ServiceNotAvailable {
    const others =
      this.#others.size > 0 ? `; others announce themselves: ${[...this.#others].join(', ')}` : ''
    return new ServiceNotAvailable(`No nameserver was found within ${timeout} ms${others}`, {
      cause: this.#problem,
    })
  }

  #hear(announcement: string, sender: string): void {
    const address = this.#addressIn(announcement, sender)
    if (address === null || this.#trying.has(address) || this.#trying.size >= MOST_AT_ONCE) return
    this.#trying.add(address)
    this.#prove(address).then(
      () => {
        this.#found ??= address
      },
      (error) => {
        this.#problem = error
        setTimeout(() => this.#trying.delete(address), AGAIN).unref()
      },
    )
  }

  /**
   * Returns the address to verify, with the key that it must prove; null if the announcement does not
   * qualify.
   */
  #addressIn(announcement: string, sender: string): string | null {
    const [print = '', announced = '', ...more] = announcement.slice(MARK.length).split(' ')
    const address = addressFor(announced, sender)
    if (more.length > 0 || address === null) return null
    const key = this.#keys.get(print)
    if (key !== undefined) return `${address}#${key}`
    if (print === WITHOUT_KEY && this.#keys.size === 0) return address
    if (this.#others.size < MOST_AT_ONCE) this.#others.add(address)
    return null
  }
}

/** Returns the address at which an announced nameserver can be reached from here, or null if it cannot. */
function addressFor(announced: string, sender: string): string | null {
  const [, port] = /^tcp:\/\/(?:\*|0\.0\.0\.0|\[::\]):(\d+)$/.exec(announced) ?? []
  if (port !== undefined) return `tcp://${sender.includes(':') ? `[${sender}]` : sender}:${port}`
  if (!/^tcp:\/\/[\w.%:[\]-]+:\d+$/.test(announced)) return null
  return isLocal(announced) && !isHere(sender) ? null : announced
}

function isHere(address: string): boolean {
  if (address.startsWith('127.')) return true
  const [plain] = address.split('%')
  return Object.values(networkInterfaces()).some((each) => each?.some((one) => one.address === plain))
}
