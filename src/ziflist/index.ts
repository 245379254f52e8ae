/**
 * Lists the network interfaces that beacons can use: those that are up, have an IPv4 address and can
 * broadcast. The loopback interface is excluded.
 *
 * @example
 * ```ts
 * for (const { name, address, broadcast } of ziflist.interfaces()) console.log(name, address, broadcast)
 * ```
 *
 * @module
 */
import { adopt, destroyHandle, pointerOf } from '../handles/handle.ts'
import { C } from '../raw/index.ts'
import { cast, type Pointer } from '../raw/types.ts'
import { type Ziflist, ziflistKind } from './kind.ts'

export type { Ziflist } from './kind.ts'
export { create as new }

/** A network interface. */
export interface NetworkInterface {
  /** The name, for example `'eth0'`. */
  name: string
  /** The IPv4 address, for example `'192.168.1.7'`. */
  address: string
  /** The broadcast address, for example `'192.168.1.255'`. */
  broadcast: string
  /** The netmask, for example `'255.255.255.0'`. */
  netmask: string
}

function pointer(self: Ziflist): Pointer<'ziflist_t'> {
  return cast<'ziflist_t'>(pointerOf(ziflistKind, self))
}

/**
 * Returns the current interfaces as plain objects.
 *
 * C: `ziflist_new`, `ziflist_first`, `ziflist_next`, …
 */
export function interfaces(): NetworkInterface[] {
  const list = C.ziflist_new()
  const found: NetworkInterface[] = []
  for (let name = C.ziflist_first(list); name !== null; name = C.ziflist_next(list)) {
    const address = C.ziflist_address(list) ?? ''
    found.push({
      name,
      address,
      broadcast: C.ziflist_broadcast(list) ?? '',
      netmask: C.ziflist_netmask(list) ?? '',
    })
  }
  C.ziflist_destroy([list])
  return found
}

/**
 * Creates a list of the current interfaces. The caller owns the result.
 *
 * C: `ziflist_new`
 */
function create(): Ziflist {
  return adopt(ziflistKind, C.ziflist_new())
}

/**
 * Destroys a list. Further calls do nothing.
 *
 * C: `ziflist_destroy`
 */
export function destroy(self: Ziflist | null): void {
  destroyHandle(ziflistKind, self)
}

/**
 * Reloads the interfaces from the system, and resets the cursor.
 *
 * C: `ziflist_reload`
 */
export function reload(self: Ziflist): void {
  C.ziflist_reload(pointer(self))
}

/**
 * Returns the number of interfaces.
 *
 * C: `ziflist_size`
 */
export function size(self: Ziflist): number {
  return C.ziflist_size(pointer(self))
}

/**
 * Moves the cursor to the first interface and returns its name, or `null` if the list is empty.
 *
 * C: `ziflist_first`
 */
export function first(self: Ziflist): string | null {
  return C.ziflist_first(pointer(self))
}

/**
 * Moves the cursor to the next interface and returns its name. Returns `null` after the last one; the next
 * call starts over.
 *
 * C: `ziflist_next`
 */
export function next(self: Ziflist): string | null {
  return C.ziflist_next(pointer(self))
}

/**
 * Returns the IPv4 address of the interface at the cursor, or `null` if the cursor is outside the list.
 *
 * C: `ziflist_address`
 */
export function address(self: Ziflist): string | null {
  return C.ziflist_address(pointer(self))
}

/**
 * Returns the broadcast address of the interface at the cursor, or `null` if the cursor is outside the list.
 *
 * C: `ziflist_broadcast`
 */
export function broadcast(self: Ziflist): string | null {
  return C.ziflist_broadcast(pointer(self))
}

/**
 * Returns the netmask of the interface at the cursor, or `null` if the cursor is outside the list.
 *
 * C: `ziflist_netmask`
 */
export function netmask(self: Ziflist): string | null {
  return C.ziflist_netmask(pointer(self))
}
