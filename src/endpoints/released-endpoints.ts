import { constants as system } from 'node:os'
import { monotonicTime, sleep } from '../common/timers.ts'
import { tryAbstractName, tryPort } from '../raw/system/ports.ts'

/**
 * Endpoints that this thread has just released. libzmq's I/O threads close a listener some time after
 * `unbind` or `close` has returned. Until then its port, or its abstract IPC name, is still in use, so
 * binding the endpoint again has to wait. An IPC file can be replaced at once.
 */

/** The longest wait, in milliseconds. A busy machine needs up to a tenth of it. */
const LONGEST = 1000
/** The pause between two checks, in milliseconds. */
const PAUSE = 1

interface GivenUp {
  endpoint: string
  since: number
}

/** The last released endpoint for each port or abstract name, oldest first. */
const givenUp = new Map<string, GivenUp>()

/**
 * Records that a socket is about to stop listening on an endpoint, written as in libzmq's `last_endpoint`.
 */
export function giveUp(endpoint: string): void {
  const place = placeOf(endpoint)
  if (place === null) return
  forgetOld()
  givenUp.delete(place)
  givenUp.set(place, { endpoint, since: monotonicTime() })
}

function forgetOld(): void {
  const oldest = monotonicTime() - LONGEST
  for (const [place, { since }] of givenUp) {
    if (since > oldest) return
    givenUp.delete(place)
  }
}

/**
 * Returns the resource that an endpoint occupies: its port, on any interface, or its abstract IPC name;
 * otherwise null.
 */
function placeOf(endpoint: string): string | null {
  const [, port, name] = /^(?:(?:tcp|wss?):\/\/.*:([1-9]\d*)(?:\/.*)?|ipc:\/\/@(.+))$/s.exec(endpoint) ?? []
  return port ?? name ?? null
}

/** If this thread has just released the address, blocks until it can be bound again, for at most a second. */
export function waitUntilFree(address: string): void {
  if (!isBlocked(address)) return
  const nothing = new Int32Array(new SharedArrayBuffer(4))
  while (isBlocked(address)) Atomics.wait(nothing, 0, 0, PAUSE)
}

/** {@link waitUntilFree} without blocking; null if there is nothing to wait for. */
export function untilFree(address: string): Promise<void> | null {
  return isBlocked(address) ? pausing(address) : null
}

async function pausing(address: string): Promise<void> {
  while (isBlocked(address)) await sleep(PAUSE)
}

function isBlocked(address: string): boolean {
  if (givenUp.size === 0) return false
  forgetOld()
  const place = placeOf(address)
  const found = place === null ? undefined : givenUp.get(place)
  if (place === null || !found) return false
  if (!isClosed(found.endpoint)) return true
  givenUp.delete(place)
  return false
}

/** Whether libzmq has closed the listener of an endpoint. */
function isClosed(endpoint: string): boolean {
  if (endpoint.startsWith('ipc:')) return tryAbstractName(endpoint.slice(7)) !== -system.errno.EADDRINUSE
  const [, address = '', port] = /^\w+:\/\/\[?([^\]/]*)\]?:(\d+)/.exec(endpoint) ?? []
  return tryPort(address, Number(port), { type: 'stream', shared: true }) !== -system.errno.EADDRINUSE
}
