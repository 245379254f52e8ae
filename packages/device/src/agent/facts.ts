import type { Device } from '../device/device.ts'
import type { Inventory } from '../inventory/inventory.ts'
import { CoalescedTask } from './coalesced-task.ts'
import type { ManagedDevice, PublishedFacts } from './managed-device.ts'

export interface FactsOptions {
  readonly devices: Inventory
  readonly facts: ((device: Device) => Promise<Readonly<Record<string, unknown>>>) | undefined
  /** The interval between reads, in ms. */
  readonly every: number
}

/** A nameserver stores 16,384 characters per name, and the agent needs some of them itself. */
const MAX_FACTS_LENGTH = 16_000

/** Reads the facts of each device when the agent claims it, and periodically after that. */
export class FactsReader {
  readonly #options: FactsOptions
  readonly #managedDevices: ReadonlyMap<string, ManagedDevice>
  readonly #onChange: (device: string) => void
  readonly #reader = new CoalescedTask(() => this.#readDue())
  readonly #readAt = new WeakMap<ManagedDevice, number>()
  readonly #abortController = new AbortController()
  #timer: NodeJS.Timeout | undefined

  /** Creates a reader that calls `changed` when a device's facts have changed and must be published. */
  constructor(
    options: FactsOptions,
    managed: ReadonlyMap<string, ManagedDevice>,
    changed: (device: string) => void,
  ) {
    this.#options = options
    this.#managedDevices = managed
    this.#onChange = changed
  }

  /** Reads the facts that are due, and starts the timer for later reads. */
  read(): void {
    if (this.#options.facts === undefined || this.#abortController.signal.aborted) return
    void this.#reader.request()
    this.#timer ??= setInterval(() => this.read(), this.#options.every)
  }

  async #readDue(): Promise<void> {
    const { facts, devices, every } = this.#options
    const due = [...this.#managedDevices].filter(
      ([, each]) => performance.now() - (this.#readAt.get(each) ?? -every) >= every * 0.9,
    )
    if (facts === undefined || due.length === 0 || this.#abortController.signal.aborted) return
    const names = new Map(due)
    for (const each of names.values()) this.#readAt.set(each, performance.now())
    const { signal } = this.#abortController
    const some = devices.filter(({ name }) => names.has(name))
    for await (const { device, value, error } of some.run(async (each) => validateFacts(await facts(each)), {
      signal,
    })) {
      const managed = names.get(device)
      if (managed === undefined) continue
      const about = value ?? { facts: managed.about.facts, problem: error?.message ?? '' }
      if (JSON.stringify(about) === JSON.stringify(managed.about)) continue
      managed.about = about
      this.#onChange(device)
    }
  }

  async end(): Promise<void> {
    clearInterval(this.#timer)
    this.#abortController.abort()
    await this.#reader.request()
  }
}

function validateFacts(facts: unknown): PublishedFacts {
  const text = JSON.stringify(facts)
  if (typeof facts !== 'object' || facts === null || Array.isArray(facts))
    throw new TypeError('The facts are not an object')
  if (text.length > MAX_FACTS_LENGTH)
    throw new RangeError(`The facts have ${text.length} characters of JSON; ${MAX_FACTS_LENGTH} are allowed`)
  return { facts: JSON.parse(text) as PublishedFacts['facts'] }
}
