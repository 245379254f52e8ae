import { isIPv4, isIPv6 } from 'node:net'
import { bytesOrText, integer, sizeOf, text } from '../../common/arguments.ts'
import { invalidValue } from '../../common/errors.ts'
import { checkObject } from '../../common/options.ts'
import { interface as systemInterface } from '../../zsys/index.ts'
import type { BeaconAddress } from './core.ts'

/** Options of a `Beacon`, which select where it sends and listens. */
export interface BeaconOptions {
  /** The UDP port, 1 to 65535. All beacons of this host share it. */
  port: number
  /**
   * The name or address of the network interface, or `'*'` for all interfaces. With a name, the beacon
   * receives from all of the interface's networks. With an address, it receives only from that address's
   * network.
   *
   * The default is set by `zsys.setInterface` or the environment variable `ZSYS_INTERFACE`. If neither is
   * used, the first interface that can broadcast is chosen, as in CZMQ. A tunnel is chosen only if there
   * is no other interface.
   */
  interface?: string | undefined
  /** An IPv4 or IPv6 multicast group, for example `'ff02::1'`; IPv4 broadcast by default. */
  group?: string | undefined
}

/** Options of `Beacon.publish`. */
export interface PublishOptions {
  /** Milliseconds between two announcements; 1000 by default. */
  interval?: number | undefined
}

const MAX_PORT = 65_535
/** The maximum size of an announcement in bytes (`UDP_FRAME_MAX`). */
const MAX_ANNOUNCEMENT_BYTES = 255

export function parseBeaconOptions(options: BeaconOptions): BeaconAddress {
  checkObject('options', options)
  const { port, interface: name, group } = options
  return {
    port: integer('options.port', port, 1, MAX_PORT),
    interface: name === undefined ? systemInterface() : text('options.interface', name),
    group: group === undefined ? null : checkMulticastGroup(group),
  }
}

function checkMulticastGroup(value: unknown): string {
  const group = text('options.group', value)
  const first = Number.parseInt(group, 10)
  const isGroup = isIPv4(group) ? first >= 224 && first <= 239 : isIPv6(group) && /^ff[^%]*$/i.test(group)
  if (!isGroup) throw invalidValue('options.group', 'must be a multicast address, without an interface')
  return group
}

export function parseInterval(options: PublishOptions): number {
  checkObject('options', options)
  const { interval = 1000 } = options
  return integer('options.interval', interval, 1)
}

/** Validates an announcement or a prefix, and returns a copy of its bytes. */
export function copyBeaconBytes(name: string, value: unknown, minSize: number): Buffer {
  const given = bytesOrText(name, value)
  const size = sizeOf(given)
  if (size < minSize || size > MAX_ANNOUNCEMENT_BYTES)
    throw invalidValue(name, `must have ${minSize} to ${MAX_ANNOUNCEMENT_BYTES} bytes; it has ${size}`)
  const copy = Buffer.alloc(size)
  // A view of a detached buffer has size 0, and `set` would throw
  if (size > 0) copy.set(given)
  return copy
}
