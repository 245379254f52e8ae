import { type Context, call } from '@czmq/remote'
import { elapsedSince, type Moment, now } from './clock.ts'

/**
 * Tracks when other agents were last seen holding each device. An in-memory nameserver forgets its claims
 * when it restarts. It would then grant a device to this agent while the previous holder's lease is still
 * valid.
 */
export class HolderTracker {
  readonly #context: Context
  readonly #lease: number
  readonly #seenAt = new Map<string, Moment>()

  constructor(context: Context, lease: number) {
    this.#context = context
    this.#lease = lease
  }

  /** Records that another agent holds the device. */
  recordHolder(device: string): void {
    this.#seenAt.set(device, now())
  }

  /** Returns the devices that another agent may still hold without the nameserver's knowledge. */
  async findPossiblyHeld(devices: readonly string[]): Promise<ReadonlySet<string>> {
    const ages = new Map(devices.flatMap((each) => this.#toAgeEntry(each)))
    if (ages.size === 0) return new Set()
    const uptime = await this.#fetchUptime()
    if (uptime >= this.#lease) return new Set()
    return new Set([...ages].flatMap(([device, age]) => (age > uptime ? [device] : [])))
  }

  #toAgeEntry(device: string): [string, number][] {
    const moment = this.#seenAt.get(device)
    return moment === undefined ? [] : [[device, elapsedSince(moment)]]
  }

  /**
   * Returns the nameserver's uptime in ms, or 0 if it does not reply. The 0 postpones claims, which an
   * unreachable nameserver would not grant anyway.
   */
  async #fetchUptime(): Promise<number> {
    try {
      return (await call(this.#context.nameserver(), { timeout: this.#lease / 3 }).stat()).uptime
    } catch {
      return 0
    }
  }
}
