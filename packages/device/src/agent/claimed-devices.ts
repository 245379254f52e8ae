import { type Context, Moved, type NameRecord } from '@czmq/remote'
import type { Inventory } from '../inventory/inventory.ts'
import { chosenFor, groupOf } from './choice.ts'
import { Claims, PREFIX } from './claims.ts'
import { Facts, type FactsOptions } from './facts.ts'
import { Holders } from './holders.ts'
import { ManagedDevice } from './managed-device.ts'
import { DEVICES } from './messages.ts'
import { Records } from './records.ts'
import { Repeated } from './repeated.ts'

export interface ClaimedDevicesOptions extends FactsOptions {
  readonly context: Context
  /** The agent's name at the nameservers. `boot` distinguishes it from earlier agents of that name. */
  readonly service: string
  readonly boot: string
  readonly devices: Inventory
  readonly lease: number
  /** How long in ms a command may keep running after its device was reassigned. */
  readonly grace: number
}

/**
 * The devices that an agent currently drives. All nameserver requests run in `#reconcile`, one pass at a
 * time, so a device is never claimed and released concurrently.
 */
export class ClaimedDevices {
  readonly #options: ClaimedDevicesOptions
  readonly #group: string
  readonly #claims: Claims
  readonly #holders: Holders
  readonly #managed = new Map<string, ManagedDevice>()
  readonly #facts: Facts
  readonly #agents = new Records(() => this.#ask())
  readonly #names = new Records((record, isThere) => this.#seen(record, isThere))
  readonly #turns = new Repeated(() => this.#settle())
  /** Devices whose last command has finished and that can now be released. */
  readonly #finished = new Set<string>()
  readonly #leaving = new Set<Promise<void>>()
  readonly #warned = new Set<string>()
  #timers: readonly NodeJS.Timeout[] = []
  #self: NameRecord | undefined
  #chosen: { readonly by: string; readonly names: ReadonlySet<string> } = { by: '', names: new Set() }
  #isEnding = false

  constructor(options: ClaimedDevicesOptions) {
    this.#options = options
    this.#group = groupOf(options.devices)
    this.#claims = new Claims(options.context, options.lease)
    this.#holders = new Holders(options.context, options.lease)
    this.#facts = new Facts(options, this.#managed, (name) => this.#tellSoon(name))
  }

  /** Returns the registration data by which other agents recognise one with the same inventory. */
  static dataFor(devices: Inventory): { inventory: string } {
    return { inventory: groupOf(devices) }
  }

  get driving(): string[] {
    return [...this.#managed.keys()].filter((name) => this.#claims.isHeld(name))
  }

  /** The devices that {@link driving} names. */
  get held(): ManagedDevice[] {
    return this.driving.flatMap((name) => this.#managed.get(name) ?? [])
  }

  start(): void {
    const { context, lease } = this.#options
    const follow = (records: Records, filter: object): void =>
      void records.follow(context, filter).catch((error) => this.#warn(error))
    follow(this.#agents, { interface: DEVICES })
    follow(this.#names, { prefix: PREFIX })
    this.#timers = [
      setInterval(() => this.#ask(), lease / 3),
      setInterval(() => this.#dropLapsed(), lease / 12),
    ]
  }

  /** @throws Moved if another agent drives the device */
  deviceFor(name: string): ManagedDevice {
    const managed = this.#managed.get(name)
    if (managed === undefined) throw new Moved(`This agent does not drive ${JSON.stringify(name)}`)
    return managed
  }

  #ask(): void {
    void this.#turns.ask()
  }

  /**
   * Handles a change to a device's record. A record disappears if it was released, or if a nameserver lost
   * it.
   */
  #seen({ service, boot }: NameRecord, isThere: boolean): void {
    const name = service.slice(PREFIX.length)
    if (isThere && boot !== this.#options.boot) this.#holders.see(name)
    if (isThere || !this.#chosen.names.has(name)) return
    this.#tellSoon(name)
  }

  #tellSoon(name: string): void {
    this.#claims.renewSoon(name)
    this.#ask()
  }

  async #settle(): Promise<void> {
    const { service, boot } = this.#options
    await Promise.all([...this.#finished].map((name) => this.#giveBack(name)))
    const record = this.#agents.get(service)
    if (record?.boot === boot) this.#self = record
    const self = this.#self
    // This agent is not registered yet, so the others cannot see it
    if (self === undefined) return
    const wanted = this.#wanted()
    for (const [name, managed] of this.#managed)
      if (!wanted.has(name) && !managed.isEnding) this.#handOver(name, managed)
    const others = [...wanted].filter((name) => !this.#managed.has(name))
    const forgotten = await this.#holders.forgotten(others)
    const all = [...this.#managed.keys(), ...others.filter((name) => !forgotten.has(name))]
    await Promise.all(all.map((name) => this.#renew(name, self)))
    this.#facts.read()
  }

  /**
   * Returns the devices assigned to this agent. All agents with the same inventory compute the same
   * assignment.
   */
  #wanted(): ReadonlySet<string> {
    const { service, devices } = this.#options
    if (this.#isEnding) return new Set()
    const others = [...this.#agents].filter(({ data }) => data?.inventory === this.#group)
    const agents = [...new Set([service, ...others.map((each) => each.service)])].sort()
    const by = JSON.stringify(agents)
    if (by !== this.#chosen.by) {
      const names = [...devices].map(({ name }) => name).filter((name) => chosenFor(name, agents) === service)
      this.#chosen = { by, names: new Set(names) }
    }
    return this.#chosen.names
  }

  async #renew(name: string, { address, key }: NameRecord): Promise<void> {
    const { service, boot, devices } = this.#options
    const managed = this.#managed.get(name)
    if (managed !== undefined && this.#claims.isFresh(name)) return
    try {
      const data = { agent: service, ...managed?.about }
      const isOurs = await this.#claims.renew(name, { address, key, boot, data })
      if (!isOurs) this.#drop(name)
      else if (managed === undefined && this.#claims.isHeld(name))
        this.#managed.set(name, new ManagedDevice(devices.get(name), () => this.#claims.isHeld(name)))
    } catch (error) {
      this.#drop(name)
      this.#warn(error)
    }
  }

  #handOver(name: string, managed: ManagedDevice): void {
    const leaving = managed.end(this.#options.grace).then(() => {
      this.#leaving.delete(leaving)
      if (this.#managed.get(name) === managed) this.#finished.add(name)
      this.#ask()
    })
    this.#leaving.add(leaving)
  }

  async #giveBack(name: string): Promise<void> {
    this.#finished.delete(name)
    this.#managed.delete(name)
    await this.#claims.release(name, this.#options.boot)
  }

  #dropLapsed(): void {
    for (const name of this.#managed.keys()) if (!this.#claims.isHeld(name)) this.#drop(name)
  }

  /** Stops driving a device that another agent holds or may soon hold. */
  #drop(name: string): void {
    const managed = this.#managed.get(name)
    this.#managed.delete(name)
    void managed?.stop()
  }

  #warn(problem: unknown): void {
    const why = problem instanceof Error ? `${problem.name}: ${problem.message}` : String(problem)
    if (this.#warned.has(why) || this.#isEnding) return
    this.#warned.add(why)
    process.emitWarning(`${this.#options.service} cannot drive all of its devices: ${why}`, {
      type: 'AgentWarning',
    })
  }

  /** Releases all devices, each as soon as its command has finished. */
  async end(): Promise<void> {
    this.#isEnding = true
    await this.#turns.ask()
    await Promise.all(this.#leaving)
    await this.#turns.ask()
    for (const each of this.#timers) clearInterval(each)
    await this.#facts.end()
  }
}
