import { type Context, call } from '@czmq/remote'
import { elapsedSince, type Moment, now } from './clock.ts'

/**
 * Tracks when other agents were last seen holding each device. After a restart, an in-memory nameserver
 * grants any name, although the previous holders still rely on their leases.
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
  async findForgotten(devices: readonly string[]): Promise<ReadonlySet<string>> {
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
   * Returns the nameserver's uptime in ms. Returns 0 if it does not reply, because it then grants no names
   * either.
   */
  async #fetchUptime(): Promise<number> {
    try {
      return (await call(this.#context.nameserver(), { timeout: this.#lease / 3 }).stat()).uptime
    } catch {
      return 0
    }
  }
}
