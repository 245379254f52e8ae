import type { RemoteInfo } from 'node:dgram'
import { CzmqError } from '../../common/errors.ts'
import { clearInterval, setInterval } from '../../common/timers.ts'
import { asCzmqError, Listener, Sender } from './datagrams.ts'
import { Inbox } from './inbox.ts'
import { findLinks, type Link, warnOfLoopbackBroadcast } from './links.ts'

/**
 * `Beacon` uses Node's UDP sockets instead of the `zbeacon` actor, for these reasons:
 * - Each beacon has its own interface, IP version and group. The actor uses process-wide settings.
 * - It works on the loopback interface.
 * - It recognises its own announcements by sender address and port. The actor compares the content, so it
 *   also drops identical announcements from other beacons.
 * - It needs no thread. The drawback is that it pauses while the event loop is blocked.
 *
 * Both implementations share the port with each other and with C programs (`SO_REUSEADDR`). Both send from an
 * address of the interface to its broadcast address.
 */

/** The port, interface and multicast group on which a beacon sends and listens. */
export interface BeaconAddress {
  readonly port: number
  readonly interface: string
  readonly group: string | null
}

/** The interval, in milliseconds, at which to check for added and removed interfaces. */
const REFRESH_INTERVAL_MS = 1000
/** The maximum size of an announcement in bytes (`UDP_FRAME_MAX`). */
const MAX_ANNOUNCEMENT_BYTES = 255

/**
 * The state and sockets of a beacon. It holds its public `Beacon` strongly only while calls are pending or
 * while it is announcing, so that an idle beacon can be garbage-collected.
 */
export class BeaconCore {
  readonly inbox: Inbox
  readonly #address: BeaconAddress
  readonly #owner: WeakRef<object>
  #strongOwner: object | undefined
  readonly #listener: Listener
  #links: Link[] = []
  #senders: Sender[] = []
  readonly #refreshTimer: NodeJS.Timeout | undefined
  #announceTimer: NodeJS.Timeout | undefined
  #filter: Buffer | null = null
  #failure: CzmqError | null = null
  noEcho = false
  closed = false
  hostname = ''

  /** @throws {@link CzmqError} `ENODEV`, `EADDRINUSE`, … */
  constructor(place: BeaconAddress, owner: object) {
    this.#address = place
    this.#owner = new WeakRef(owner)
    this.inbox = new Inbox((waiting) => {
      this.#listener.keepAlive(waiting)
      this.#updateOwnerReference()
    })

    const links = findLinks(place.interface, place.group)
    if (links.length === 0) throw noInterfaceError(place)
    warnOfLoopbackBroadcast(links)

    this.#listener = new Listener(
      place.port,
      place.group,
      (data, from) => this.#onDatagram(data, from),
      (error) => this.#fail(asCzmqError(error)),
    )
    if (this.#failure) throw this.#failure

    this.#refreshTimer = setInterval(() => this.#refreshLinks(), REFRESH_INTERVAL_MS).unref()
    this.#openLinks(links)
  }

  /**
   * Handles an error of the listener, without which the beacon cannot work. Node reports a failed bind
   * synchronously; other runtimes may report it later.
   */
  #fail(error: CzmqError): void {
    this.#failure = error
    if (this.#refreshTimer) this.close(error)
  }

  /** Updates the senders after interfaces were added or removed, or a send failed. */
  #refreshLinks(): void {
    const links = this.#currentLinks()
    for (const each of this.#senders) if (!links.some((link) => isSameLink(link, each.link))) each.close()
    this.#senders = this.#senders.filter((each) => each.isOpen)
    this.#openLinks(links)
  }

  /**
   * Returns the current links, that is, the interface addresses to send from. If the lookup fails, returns
   * the previous links, because there is no caller to report the error to.
   */
  #currentLinks(): Link[] {
    try {
      return findLinks(this.#address.interface, this.#address.group)
    } catch {
      return this.#links
    }
  }

  #openLinks(links: Link[]): void {
    this.#links = links
    for (const link of links) {
      if (this.closed) return
      this.#listener.join(link)
      if (this.#senders.some((each) => isSameLink(each.link, link))) continue
      // Errors are ignored, because the next refresh creates the sender again
      this.#senders.push(new Sender(link, this.#address.group, () => undefined))
      if (link.isPrimary) this.hostname = link.address
    }
  }

  announce(data: Uint8Array, interval: number): void {
    this.silence()
    const send = () => {
      if (!this.#senders.some((each) => each.isOpen)) this.#refreshLinks()
      for (const each of this.#senders) each.send(data, this.#address.port)
    }
    send()
    this.#announceTimer = setInterval(send, interval).unref()
    this.#updateOwnerReference()
  }

  silence(): void {
    clearInterval(this.#announceTimer)
    this.#announceTimer = undefined
    this.#updateOwnerReference()
  }

  /** The error that closed the beacon, if any. */
  get failure(): CzmqError | null {
    return this.#failure
  }

  /** Sets the prefix of the announcements to receive. With null, none are received. */
  set filter(filter: Buffer | null) {
    this.#filter = filter
  }

  #onDatagram(data: Buffer, from: RemoteInfo): void {
    const filter = this.#filter
    if (!filter || data.length === 0 || data.length > MAX_ANNOUNCEMENT_BYTES) return
    if (!data.subarray(0, filter.length).equals(filter)) return
    if (!this.#links.some((each) => each.isInNetwork(from.address))) return
    if (this.noEcho && this.#senders.some((each) => each.isSourceOf(from))) return
    this.inbox.put({ address: from.address, data: Buffer.from(data) })
  }

  #updateOwnerReference(): void {
    const isBusy = this.inbox.waiting || this.#announceTimer !== undefined
    this.#strongOwner = isBusy ? (this.#strongOwner ?? this.#owner.deref()) : undefined
  }

  close(failure?: Error): void {
    if (this.closed) return
    this.closed = true
    clearInterval(this.#refreshTimer)
    this.silence()
    this.#listener.close()
    for (const each of this.#senders) each.close()
    this.inbox.end(failure)
  }
}

function isSameLink(one: Link, other: Link): boolean {
  return one.name === other.name && one.address === other.address && one.target === other.target
}

function noInterfaceError({ interface: name, port }: BeaconAddress): CzmqError {
  const which = name === '' || name === '*' ? 'no network interface' : `no usable network interface '${name}'`
  const address = `${name || 'any interface'}, port ${port}`
  return new CzmqError('ENODEV', `ENODEV: there is ${which}`, { errno: 19, address })
}
