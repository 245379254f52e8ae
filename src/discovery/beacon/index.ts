import { flag } from '../../common/arguments.ts'
import { closedError, type WaitOptions } from '../../sockets/io/waiting.ts'
import type { ReceivedBeacon } from '../../zbeacon/index.ts'
import { Announcements } from './announcements.ts'
import { BeaconCore } from './core.ts'
import {
  type BeaconOptions,
  copyBeaconBytes,
  type PublishOptions,
  parseBeaconOptions,
  parseInterval,
} from './options.ts'

export type { BeaconOptions, PublishOptions } from './options.ts'

const registry = new FinalizationRegistry<BeaconCore>((core) => core.close())

/**
 * Repeatedly announces up to 255 bytes in the local network, and receives the announcements of others on the
 * same port, including CZMQ's `zbeacon`. A pending call keeps the process alive; announcing does not. A
 * beacon that is not announcing is closed when it is garbage-collected.
 *
 * @example
 * ```ts
 * const beacon = new Beacon({ port: 9999 })
 * beacon.publish('service:49152', { interval: 500 })
 * beacon.subscribe('service:')
 * for await (const { address, data } of beacon) console.log(address, String(data))
 * ```
 */
export class Beacon {
  readonly #core: BeaconCore

  /**
   * Creates a beacon that neither announces nor receives yet.
   *
   * @throws TypeError `ERR_INVALID_ARG_TYPE`, `ERR_INVALID_ARG_VALUE`, RangeError `ERR_OUT_OF_RANGE`.
   * @throws {@link CzmqError} `ENODEV` when there is no such interface, `EADDRINUSE` when another program
   *   uses the port exclusively, `EACCES`, `EMFILE`.
   */
  constructor(options: BeaconOptions) {
    this.#core = new BeaconCore(parseBeaconOptions(options), this)
    registry.register(this, this.#core, this.#core)
  }

  /**
   * The IP address at which peers can reach this host. With several interfaces, it is the address of the one
   * that was found last.
   */
  get hostname(): string {
    return this.#core.hostname
  }

  /** Whether the beacon is closed. */
  get closed(): boolean {
    return this.#core.closed
  }

  /**
   * Whether the beacon ignores its own announcements. Identical announcements from others are still received.
   * Default: false.
   */
  get noEcho(): boolean {
    return this.#core.noEcho
  }

  /** Sets whether the beacon ignores its own announcements. */
  set noEcho(value: boolean) {
    this.#core.noEcho = flag('noEcho', value) === 1
  }

  /**
   * Starts announcing `data` immediately, replacing the previous announcement. If the interface is down, the
   * announcement is lost; the next one follows after the interval.
   *
   * C: `zbeacon_publish`
   * @param data - 1 to 255 bytes; a string is encoded as UTF-8. A copy is made.
   * @throws TypeError `ERR_INVALID_ARG_TYPE`, `ERR_INVALID_ARG_VALUE`, RangeError `ERR_OUT_OF_RANGE`.
   * @throws {@link CzmqError} `EBADF` when it is closed.
   */
  publish(data: Uint8Array | string, options: PublishOptions = {}): void {
    const bytes = copyBeaconBytes('data', data, 1)
    const interval = parseInterval(options)
    this.#requireOpen().announce(bytes, interval)
  }

  /**
   * Stops announcing.
   *
   * C: `zbeacon_silence`
   * @throws {@link CzmqError} `EBADF` when it is closed.
   */
  silence(): void {
    this.#requireOpen().silence()
  }

  /**
   * Receives announcements that begin with `prefix`, replacing the previous subscription. At most 1000 are
   * queued; further ones are dropped.
   *
   * C: `zbeacon_subscribe`
   * @param prefix - At most 255 bytes; a string is encoded as UTF-8. An empty prefix matches all
   *   announcements.
   * @throws TypeError `ERR_INVALID_ARG_TYPE`, `ERR_INVALID_ARG_VALUE`.
   * @throws {@link CzmqError} `EBADF` when it is closed.
   */
  subscribe(prefix: Uint8Array | string = ''): void {
    const filter = copyBeaconBytes('prefix', prefix, 0)
    this.#requireOpen().filter = filter
  }

  /**
   * Stops receiving announcements. Those already queued can still be received.
   *
   * C: `zbeacon_unsubscribe`
   * @throws {@link CzmqError} `EBADF` when it is closed.
   */
  unsubscribe(): void {
    this.#requireOpen().filter = null
  }

  #requireOpen(): BeaconCore {
    if (this.#core.closed) throw closedError()
    return this.#core
  }

  /**
   * Receives an announcement. Concurrent calls are served in order.
   *
   * @throws {@link CzmqError} (rejects with) `EAGAIN` on timeout or if the beacon is closed during the call,
   *   `EBADF` if it was already closed; or with the signal's reason.
   */
  receive(options?: WaitOptions): Promise<ReceivedBeacon> {
    return this.#core.inbox.receive(options)
  }

  /**
   * Returns a queued announcement, or `null` if there is none.
   *
   * @throws {@link CzmqError} `EBADF` when the beacon is closed.
   */
  tryReceive(): ReceivedBeacon | null {
    return this.#core.inbox.take()
  }

  /** Yields announcements until the beacon is closed. Leaving the loop does not close it. */
  [Symbol.asyncIterator](): AsyncIterableIterator<ReceivedBeacon, undefined> {
    return new Announcements(this.#core, this)
  }

  /** Closes the beacon; further calls do nothing. Pending calls reject with `EAGAIN`, and iterations end. */
  close(): void {
    registry.unregister(this.#core)
    this.#core.close()
  }

  /** Calls {@link close}, for `using`. */
  [Symbol.dispose](): void {
    this.close()
  }

  /** Calls {@link close}, for `await using`. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.close()
  }

  /** Returns the text that `console.log` shows. */
  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return `Beacon { ${this.closed ? 'closed' : 'open'} }`
  }
}
