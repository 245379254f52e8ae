import {
  AccessDenied,
  BadRequest,
  type Context,
  call,
  NAMESERVER,
  type NameRecord,
  type NameserverApi,
  NameTaken,
} from '@czmq/remote'
import { elapsedSince, type Moment, now } from './clock.ts'

/** The prefix of device names at the nameservers. */
export const DEVICE_PREFIX = '/device/'

/**
 * An agent stops sending after this fraction of its lease without a renewal. Another agent gets the device
 * only after the whole lease.
 */
const SAFE_LEASE_FRACTION = 2 / 3
/**
 * A claim is due for renewal after this fraction of the lease. The agent checks its claims every third of the
 * lease, so the fraction must be below 1/3 for each check to renew them.
 */
const RENEW_FRACTION = 1 / 4

/** The address of the agent that holds a device, and its data about the device. */
export type Claimant = Pick<NameRecord, 'address' | 'key' | 'boot' | 'data'>

/**
 * The agent's claims on devices. A device's name at the nameservers is a lock with a lease. Every check reads
 * the clock, so a process that was suspended sees at once that its lease has expired.
 */
export class Claims {
  readonly #context: Context
  readonly #lease: number
  readonly #renewedAt = new Map<string, Moment>()
  readonly #dueForRenewal = new Set<string>()

  constructor(context: Context, lease: number) {
    this.#context = context
    this.#lease = lease
  }

  isHeld(device: string): boolean {
    const renewed = this.#renewedAt.get(device)
    return renewed !== undefined && elapsedSince(renewed) < this.#lease * SAFE_LEASE_FRACTION
  }

  /** Returns whether the claim is too recent to need renewal. */
  isFresh(device: string): boolean {
    const renewed = this.#renewedAt.get(device)
    return (
      renewed !== undefined &&
      !this.#dueForRenewal.has(device) &&
      elapsedSince(renewed) < this.#lease * RENEW_FRACTION
    )
  }

  /** Marks a claim for renewal, because its data changed or a nameserver lost it. */
  renewSoon(device: string): void {
    this.#dueForRenewal.add(device)
  }

  /**
   * Claims a device, or renews the claim. The lease is counted from before the request.
   *
   * @returns `false` if another agent holds the device. Otherwise `true`, even if no nameserver replied:
   *   check {@link isHeld}.
   * @throws AccessDenied or BadRequest if a nameserver refuses the registration for another reason
   */
  async renew(device: string, { data, ...about }: Claimant): Promise<boolean> {
    const startedAt = now()
    this.#dueForRenewal.delete(device)
    const { address, ...options } = { ...about, ...(data && { data }) }
    const claim = { ...options, lease: this.#lease, safe: true, exclusive: true }
    const answers = await this.#callNameservers((each) =>
      each.register(address, [], DEVICE_PREFIX + device, claim),
    )
    const refusals = answers.flatMap((each) => (each.status === 'rejected' ? [each.reason as unknown] : []))
    const refusal = refusals.find((each) => REFUSALS.some((kind) => each instanceof kind))
    if (refusal === undefined) {
      if (refusals.length < answers.length) this.#renewedAt.set(device, startedAt)
      return true
    }
    // Some nameservers granted the name while others refused it, so release the partial claim
    if (refusals.length < answers.length) await this.release(device, about.boot)
    this.#renewedAt.delete(device)
    if (refusal instanceof NameTaken) return false
    throw refusal
  }

  /** Releases a device, so that another agent can claim it at once. */
  async release(device: string, boot: string): Promise<void> {
    this.#renewedAt.delete(device)
    await this.#callNameservers((each) => each.unregister(DEVICE_PREFIX + device, boot))
  }

  #callNameservers<Result>(
    request: (nameserver: ReturnType<Claims['getNameserver']>) => PromiseLike<Result>,
  ): Promise<PromiseSettledResult<Awaited<Result>>[]> {
    // Skip nameservers that discovery has not found yet: they have no address
    const known = this.#context.nameservers.filter((each) => each.includes('://'))
    return Promise.allSettled(known.map(async (each) => request(this.getNameserver(each))))
  }

  private getNameserver(address: string) {
    const nameserver = this.#context.connect<NameserverApi>(address, NAMESERVER)
    return call(nameserver, { timeout: this.#lease / 3, idempotent: true })
  }
}

const REFUSALS = [NameTaken, AccessDenied, BadRequest]
