import { constants as system } from 'node:os'
import { monotonicTime, sleep } from '../common/timers.ts'
import { tryAbstractName, tryPort } from '../raw/system/ports.ts'

/**
 * Endpoints that this thread has just given up. libzmq's own threads close what a socket listened on, some time after
 * `unbind` or `close` has returned. Until then the port is taken, or the abstract name of a local socket. So a program that
 * binds such an endpoint again waits for that. The file of a local socket can be replaced at once.
 */

/** How long to wait at most, in milliseconds. A busy machine needs up to a tenth of that. */
const LONGEST = 1000
/** Milliseconds between two looks. */
const PAUSE = 1

interface GivenUp {
  endpoint: string
  since: number
}

/** The last one for each place, the earliest first. */
const givenUp = new Map<string, GivenUp>()

/** Notes that a socket is about to stop listening on an endpoint, given as libzmq's option `last_endpoint` has it. */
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

/** What endpoints compete for: a port, whatever the interface, or the abstract name of a local socket; null if they do not. */
function placeOf(endpoint: string): string | null {
  const [, port, name] = /^(?:(?:tcp|wss?):\/\/.*:([1-9]\d*)(?:\/.*)?|ipc:\/\/@(.+))$/s.exec(endpoint) ?? []
  return port ?? name ?? null
}

/** Blocks until an address can be bound again that this thread has just given up; at most a second. */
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

/** Whether libzmq has closed what listened on an endpoint. */
function isClosed(endpoint: string): boolean {
  if (endpoint.startsWith('ipc:')) return tryAbstractName(endpoint.slice(7)) !== -system.errno.EADDRINUSE
  const [, address = '', port] = /^\w+:\/\/\[?([^\]/]*)\]?:(\d+)/.exec(endpoint) ?? []
  return tryPort(address, Number(port), { type: 'stream', shared: true }) !== -system.errno.EADDRINUSE
}
