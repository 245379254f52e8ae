import { type Context, Moved, type NameRecord } from '@czmq/remote'
import type { Inventory } from '../inventory/inventory.ts'
import { chooseAgent, hashInventory } from './choice.ts'
import { Claims, DEVICE_PREFIX } from './claims.ts'
import { CoalescedTask } from './coalesced-task.ts'
import { type FactsOptions, FactsReader } from './facts.ts'
import { HolderTracker } from './holders.ts'
import { ManagedDevice } from './managed-device.ts'
import { DEVICE_INTERFACE } from './messages.ts'
import { RecordMirror } from './records.ts'

export interface ClaimedDevicesOptions extends FactsOptions {
  readonly context: Context
  /**
   * The agent's name at the nameservers. `boot` is an ID that distinguishes this agent from earlier agents of
   * the same name.
   */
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
  readonly #inventoryHash: string
  readonly #claims: Claims
  readonly #holders: HolderTracker
  readonly #managedDevices = new Map<string, ManagedDevice>()
  readonly #facts: FactsReader
  readonly #agents = new RecordMirror(() => this.#requestReconcile())
  readonly #deviceRecords = new RecordMirror((record, isPresent) => this.#onDeviceRecord(record, isPresent))
  readonly #reconciler = new CoalescedTask(() => this.#reconcile())
  /** Devices whose last command has finished and that can now be released. */
  readonly #releasableDevices = new Set<string>()
  readonly #handovers = new Set<Promise<void>>()
  readonly #reportedWarnings = new Set<string>()
  #timers: readonly NodeJS.Timeout[] = []
  #ownRecord: NameRecord | undefined
  #assignment: { readonly by: string; readonly names: ReadonlySet<string> } = { by: '', names: new Set() }
  #isEnding = false

  constructor(options: ClaimedDevicesOptions) {
    this.#options = options
    this.#inventoryHash = hashInventory(options.devices)
    this.#claims = new Claims(options.context, options.lease)
    this.#holders = new HolderTracker(options.context, options.lease)
    this.#facts = new FactsReader(options, this.#managedDevices, (name) => this.#renewSoon(name))
  }

  /** Returns the registration data by which other agents recognise one with the same inventory. */
  static registrationData(devices: Inventory): { inventory: string } {
    return { inventory: hashInventory(devices) }
  }

  get driving(): string[] {
    return [...this.#managedDevices.keys()].filter((name) => this.#claims.isHeld(name))
  }

  /** The devices that this agent currently drives; see {@link driving} for their names. */
  get held(): ManagedDevice[] {
    return this.driving.flatMap((name) => this.#managedDevices.get(name) ?? [])
  }

  start(): void {
    const { context, lease } = this.#options
    const follow = (records: RecordMirror, filter: object): void =>
      void records.follow(context, filter).catch((error) => this.#warn(error))
    follow(this.#agents, { interface: DEVICE_INTERFACE })
    follow(this.#deviceRecords, { prefix: DEVICE_PREFIX })
    this.#timers = [
      setInterval(() => this.#requestReconcile(), lease / 3),
      setInterval(() => this.#dropExpired(), lease / 12),
    ]
  }

  /**
   * Returns the device with this name.
   *
   * @throws Moved if this agent does not drive the device
   */
  deviceFor(name: string): ManagedDevice {
    const managed = this.#managedDevices.get(name)
    if (managed === undefined) throw new Moved(`This agent does not drive ${JSON.stringify(name)}`)
    return managed
  }

  #requestReconcile(): void {
    void this.#reconciler.request()
  }

  /**
   * Handles a change to a device's record. A record disappears if it was released, or if a nameserver lost
   * it.
   */
  #onDeviceRecord({ service, boot }: NameRecord, isPresent: boolean): void {
    const name = service.slice(DEVICE_PREFIX.length)
    if (isPresent && boot !== this.#options.boot) this.#holders.recordHolder(name)
    if (isPresent || !this.#assignment.names.has(name)) return
    this.#renewSoon(name)
  }

  #renewSoon(name: string): void {
    this.#claims.renewSoon(name)
    this.#requestReconcile()
  }

  async #reconcile(): Promise<void> {
    const { service, boot } = this.#options
    await Promise.all([...this.#releasableDevices].map((name) => this.#release(name)))
    const record = this.#agents.get(service)
    if (record?.boot === boot) this.#ownRecord = record
    const self = this.#ownRecord
    // Claim nothing until this agent is registered, because the other agents cannot see it yet
    if (self === undefined) return
    const wanted = this.#assignedDevices()
    for (const [name, managed] of this.#managedDevices)
      if (!wanted.has(name) && !managed.isEnding) this.#handOver(name, managed)
    const others = [...wanted.difference(this.#managedDevices)]
    const forgotten = await this.#holders.findPossiblyHeld(others)
    const all = [...this.#managedDevices.keys(), ...others.filter((name) => !forgotten.has(name))]
    await Promise.all(all.map((name) => this.#renew(name, self)))
    this.#facts.read()
  }

  /**
   * Returns the devices assigned to this agent. All agents with the same inventory compute the same
   * assignment.
   */
  #assignedDevices(): ReadonlySet<string> {
    const { service, devices } = this.#options
    if (this.#isEnding) return new Set()
    const others = [...this.#agents].filter(({ data }) => data?.inventory === this.#inventoryHash)
    const agents = [...new Set([service, ...others.map((each) => each.service)])].sort()
    const by = JSON.stringify(agents)
    if (by !== this.#assignment.by) {
      const names = [...devices]
        .map(({ name }) => name)
        .filter((name) => chooseAgent(name, agents) === service)
      this.#assignment = { by, names: new Set(names) }
    }
    return this.#assignment.names
  }

  async #renew(name: string, { address, key }: NameRecord): Promise<void> {
    const { service, boot, devices } = this.#options
    const managed = this.#managedDevices.get(name)
    if (managed !== undefined && this.#claims.isFresh(name)) return
    try {
      const data = { agent: service, ...managed?.about }
      const isOurs = await this.#claims.renew(name, { address, key, boot, data })
      if (!isOurs) this.#drop(name)
      else if (managed === undefined && this.#claims.isHeld(name))
        this.#managedDevices.set(name, new ManagedDevice(devices.get(name), () => this.#claims.isHeld(name)))
    } catch (error) {
      this.#drop(name)
      this.#warn(error)
    }
  }

  #handOver(name: string, managed: ManagedDevice): void {
    const handover = managed.end(this.#options.grace).then(() => {
      this.#handovers.delete(handover)
      if (this.#managedDevices.get(name) === managed) this.#releasableDevices.add(name)
      this.#requestReconcile()
    })
    this.#handovers.add(handover)
  }

  async #release(name: string): Promise<void> {
    this.#releasableDevices.delete(name)
    this.#managedDevices.delete(name)
    await this.#claims.release(name, this.#options.boot)
  }

  #dropExpired(): void {
    for (const name of this.#managedDevices.keys()) if (!this.#claims.isHeld(name)) this.#drop(name)
  }

  /** Stops driving a device that another agent holds or may soon hold. */
  #drop(name: string): void {
    const managed = this.#managedDevices.get(name)
    this.#managedDevices.delete(name)
    void managed?.stop()
  }

  #warn(problem: unknown): void {
    const why = problem instanceof Error ? `${problem.name}: ${problem.message}` : String(problem)
    if (this.#reportedWarnings.has(why) || this.#isEnding) return
    this.#reportedWarnings.add(why)
    process.emitWarning(`${this.#options.service} cannot drive all of its devices: ${why}`, {
      type: 'AgentWarning',
      code: 'CZMQ_DEVICE_NOT_DRIVEN',
    })
  }

  /** Releases all devices, each as soon as its command has finished. */
  async end(): Promise<void> {
    this.#isEnding = true
    await this.#reconciler.request()
    await Promise.all(this.#handovers)
    await this.#reconciler.request()
    for (const each of this.#timers) clearInterval(each)
    await this.#facts.end()
  }
}
