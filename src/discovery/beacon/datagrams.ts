import { createSocket, type RemoteInfo, type Socket } from 'node:dgram'
import { isIPv4 } from 'node:net'
import { CzmqError, type ErrorCode, errnoOf } from '../../common/errors.ts'
import { platform } from '../../common/platform.ts'
import type { Link } from './links.ts'

/** The UDP sockets of a beacon. By default, they do not keep the process alive. */

/**
 * Opens a UDP socket. All addresses are numeric, so the socket gets a `lookup` that returns them unchanged
 * and synchronously. `bind` and `send` then run at once instead of on a later tick.
 */
function openSocket(address: string, reuseAddr: boolean, onError: (error: Error) => void): Socket {
  const family = isIPv4(address) ? 4 : 6
  const socket = createSocket({
    type: family === 4 ? 'udp4' : 'udp6',
    reuseAddr,
    ipv6Only: family === 6,
    lookup: (host, _options, callback) => callback(null, host, family),
  })
  return socket.on('error', onError).unref()
}

/** Converts an error of a UDP socket to a `CzmqError`. */
export function asCzmqError(error: NodeJS.ErrnoException): CzmqError {
  const { errno, syscall, message } = error
  // Windows has no privileged ports, so EACCES means that another program uses the port exclusively
  const isTaken = platform.isWindows && syscall === 'bind' && error.code === 'EACCES'
  const code = isTaken ? 'EADDRINUSE' : (error.code ?? 'UNKNOWN')
  const details = { ...errnoOf({ code, errno }), ...(syscall && { syscall }) }
  return new CzmqError(code as ErrorCode, message, { ...details, cause: error })
}

/**
 * A UDP socket that sends announcements on one link. It has its own port, so that its datagrams can be
 * distinguished from those of other beacons.
 */
export class Sender {
  readonly link: Link
  readonly #socket: Socket
  #isOpen = true

  constructor(link: Link, group: string | null, onError: (error: Error) => void) {
    this.link = link
    this.#socket = openSocket(link.address, false, (error) => {
      this.close()
      onError(error)
    })
    this.#socket.bind({ address: link.address, port: 0, exclusive: true }, () => this.#configure(group))
  }

  #configure(group: string | null): void {
    if (group === null) this.#socket.setBroadcast(true)
    else this.#socket.setMulticastInterface(isIPv4(group) ? this.link.address : `::%${this.link.name}`)
  }

  get isOpen(): boolean {
    return this.#isOpen
  }

  /** Whether a datagram was sent by this socket. */
  isSourceOf({ address, port }: RemoteInfo): boolean {
    if (!this.#isOpen) return false
    const own = this.#socket.address()
    return own.port === port && withoutScope(address) === withoutScope(this.link.address)
  }

  /** Sends a datagram. On failure, the socket is closed and no error is reported. */
  send(data: Uint8Array, port: number): void {
    if (!this.#isOpen) return
    this.#socket.send(data, port, this.link.target, (error) => {
      if (error) this.close()
    })
  }

  close(): void {
    if (!this.#isOpen) return
    this.#isOpen = false
    this.#socket.close()
  }
}

/** Removes the scope from an IPv6 address, because some runtimes do not report it. */
function withoutScope(address: string): string {
  return address.replace(/%.*/, '')
}

/** A UDP socket that receives announcements. All beacons of this host share its port. */
export class Listener {
  readonly #socket: Socket
  readonly #group: string | null
  #isOpen = true

  constructor(
    port: number,
    group: string | null,
    onDatagram: (data: Buffer, from: RemoteInfo) => void,
    onError: (error: Error) => void,
  ) {
    const address = group === null || isIPv4(group) ? '0.0.0.0' : '::'
    this.#group = group
    this.#socket = openSocket(address, true, (error) => {
      this.close()
      onError(error)
    })
    this.#socket.on('message', onDatagram)
    this.#socket.bind({ address, port, exclusive: true })
  }

  /** Joins the multicast group on a link. Does nothing if it has already joined, or if joining fails. */
  join({ name, address }: Link): void {
    if (this.#group === null || !this.#isOpen) return
    const at = isIPv4(this.#group) ? address : `::%${name}`
    try {
      this.#socket.addMembership(this.#group, at)
    } catch {
      // Either the group is already joined, or the interface is not ready yet. The beacon calls `join` again
      // every second
    }
  }

  keepAlive(alive: boolean): void {
    if (!this.#isOpen) return
    if (alive) this.#socket.ref()
    else this.#socket.unref()
  }

  close(): void {
    if (!this.#isOpen) return
    this.#isOpen = false
    this.#socket.close()
  }
}
