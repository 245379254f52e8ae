import { type Context, call } from '@czmq/remote'
import { type Moment, now, since } from './clock.ts'

/**
 * Tracks when other agents were last seen holding each device. After a restart, an in-memory nameserver
 * grants any name, although the previous holders still rely on their leases.
 */
export class Holders {
  readonly #context: Context
  readonly #lease: number
  readonly #told = new Map<string, Moment>()

  constructor(context: Context, lease: number) {
    this.#context = context
    this.#lease = lease
  }

  /** Records that another agent holds the device. */
  see(device: string): void {
    this.#told.set(device, now())
  }

  /** Returns the devices that another agent may still hold without the nameserver's knowledge. */
  async forgotten(devices: readonly string[]): Promise<ReadonlySet<string>> {
    const told = new Map(devices.flatMap((each) => this.#agedOf(each)))
    if (told.size === 0) return new Set()
    const uptime = await this.#uptime()
    if (uptime >= this.#lease) return new Set()
    return new Set([...told].flatMap(([device, age]) => (age > uptime ? [device] : [])))
  }

  #agedOf(device: string): [string, number][] {
    const moment = this.#told.get(device)
    return moment === undefined ? [] : [[device, since(moment)]]
  }

  /** Returns the nameserver's uptime in ms, or 0 if it does not reply. It grants no names in that case. */
  async #uptime(): Promise<number> {
    try {
      return (await call(this.#context.nameserver(), { timeout: this.#lease / 3 }).stat()).uptime
    } catch {
      return 0
    }
  }
}
