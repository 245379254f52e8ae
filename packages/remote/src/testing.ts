/**
 * Daemon, nameserver and client in one process, for tests: `@czmq/remote/testing`.
 *
 * @packageDocumentation
 */

import { randomUUID } from 'node:crypto'
import { Context as SocketContext } from 'czmq'
import { Context } from './client/context.ts'
import type { ContextOptions, LocateOptions } from './client/context-options.ts'
import type { Remote } from './client/remote-types.ts'
import { checkFactory, FROM_FACTORY } from './common/factory.ts'
import { checkAwaited, checkOptions, OBJECT_OPTION, type OptionSchema } from './common/options.ts'
import { Nameserver } from './nameserver/nameserver.ts'
import { MemoryStore, type Store } from './nameserver/stores/memory.ts'
import { Daemon } from './server/daemon.ts'
import type { DaemonOptions } from './server/daemon-options.ts'
import type { NameChange, NameRecord } from './services/nameserver-api.ts'

/** Options of a {@link TestBed}. */
export interface TestBedOptions {
  /** The options of the first daemon. */
  daemon?: Partial<DaemonOptions>
  /** The options of the client. */
  context?: ContextOptions
}

const TEST_BED_OPTIONS: OptionSchema<TestBedOptions> = { context: OBJECT_OPTION, daemon: OBJECT_OPTION }
const GRACE_MS = 1000

/**
 * A daemon, a nameserver and a client in one process, without ports or files. All values are encoded and
 * decoded as they are between machines.
 *
 * @example
 * ```ts
 * await using bed = await TestBed.start()
 * bed.daemon.provide('com.foo.adder', { add: (a: number, b: number) => a + b })
 * const adder = bed.connect<{ add(a: number, b: number): number }>('com.foo.adder')
 * assert.equal(await adder.add(1, 2), 3)
 * ```
 */
export class TestBed {
  readonly #sockets: SocketContext
  readonly #store: ClockStore
  readonly #daemons: Daemon[]
  /** The first daemon. */
  readonly daemon: Daemon
  /** The nameserver. */
  readonly nameserver: Nameserver
  /** The client. */
  readonly context: Context

  private constructor(
    permit: typeof FROM_FACTORY,
    parts: {
      sockets: SocketContext
      store: ClockStore
      daemon: Daemon
      nameserver: Nameserver
      context: Context
    },
  ) {
    checkFactory(permit, 'TestBed', 'start')
    this.#sockets = parts.sockets
    this.#store = parts.store
    this.#daemons = [parts.daemon]
    this.daemon = parts.daemon
    this.nameserver = parts.nameserver
    this.context = parts.context
  }

  /** Starts the nameserver, the daemon and the client. */
  static async start(options: TestBedOptions = {}): Promise<TestBed> {
    checkOptions('A test bed', options, TEST_BED_OPTIONS)

    const context = new SocketContext()
    const store = new ClockStore()
    const nameserver = await Nameserver.start({
      address: createInprocAddress(),
      context,
      store,
      grace: GRACE_MS,
    })

    const common = { nameserver: nameserver.address, context }
    try {
      const daemon = await Daemon.start({
        address: createInprocAddress(),
        grace: GRACE_MS,
        ...common,
        ...options.daemon,
      })
      const client = new Context({ cache: 0, ...common, ...options.context })
      return new TestBed(FROM_FACTORY, { sockets: context, store, daemon, nameserver, context: client })
    } catch (error) {
      await nameserver.close()
      context.close()
      throw error
    }
  }

  /** Starts another daemon. */
  async start(options: Partial<DaemonOptions> = {}): Promise<Daemon> {
    checkAwaited("A test bed's daemon", options)
    const common = { nameserver: this.nameserver.address, context: this.#sockets, grace: GRACE_MS }
    const daemon = await Daemon.start({ address: createInprocAddress(), ...common, ...options })
    this.#daemons.push(daemon)
    return daemon
  }

  /** Returns a proxy of an interface that the first daemon provides. */
  connect<T extends object>(name: string): Remote<T> {
    return this.context.connect<T>(this.daemon.address, name)
  }

  /** Waits until all daemons are registered, and then locates an interface through the nameserver. */
  async locate<T extends object>(name: string, options?: LocateOptions): Promise<Remote<T>> {
    await Promise.all(this.#daemons.map((each) => each.registered))
    return this.context.locate<T>(name, options)
  }

  /**
   * Advances the nameserver's simulated clock by this many milliseconds. Names whose leases end in that time
   * expire, because the daemons do not renew them meanwhile.
   */
  async advance(milliseconds: number): Promise<void> {
    await this.#store.advance(milliseconds)
  }

  /** Closes the daemons, the nameserver and the clients. Further calls do nothing. */
  async close(): Promise<void> {
    await this.context.close()
    for (const each of this.#daemons) await each.close()
    await this.nameserver.close()
    this.#sockets.close()
  }

  /** Calls {@link close}, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}

function createInprocAddress(): string {
  return `inproc://test-bed-${randomUUID()}`
}

/**
 * The lease that records get on the real clock. It is so long that they expire only by the simulated clock.
 */
const REAL_LEASE_MS = 24 * 3_600_000

/** A store whose leases expire on a simulated clock. */
class ClockStore implements Store {
  readonly #records = new MemoryStore()
  readonly #expiries = new Map<string, number>()
  #now = 0

  get(service: string): NameRecord | undefined {
    return this.#records.get(service)
  }

  list(): NameRecord[] {
    return this.#records.list()
  }

  async put(record: NameRecord, old?: NameRecord | null): Promise<boolean> {
    const isStored = await this.#records.put({ ...record, expires: Date.now() + REAL_LEASE_MS }, old)
    if (isStored) this.#expiries.set(record.service, this.#now + record.lease)
    return isStored
  }

  delete(service: string, old?: NameRecord): Promise<boolean> {
    return this.#records.delete(service, old)
  }

  watch(listener: (change: NameChange) => void): () => void {
    return this.#records.watch(listener)
  }

  async advance(milliseconds: number): Promise<void> {
    this.#now += milliseconds
    for (const { service } of this.list())
      if ((this.#expiries.get(service) ?? 0) <= this.#now) await this.delete(service)
  }

  close(): Promise<void> {
    return this.#records.close()
  }
}
