import { existsSync } from 'node:fs'
import { pause } from '../common/waiting.ts'
import type { Channel } from './channel.ts'

/** How long an address may stay silent before the next address is pinged as well. */
const HEAD_START_MS = 250
/**
 * How long to wait for the reply to a ping. It is short, because one silent instance delays the lookup of all
 * instances.
 */
const PING_TIMEOUT_MS = 1000

/**
 * Returns the addresses of a service that may be reachable from here. IPC addresses whose socket file is
 * missing, and inproc addresses, are returned only if there are no others.
 */
export function selectUsableAddresses(addresses: readonly string[]): readonly string[] {
  const nonInproc = addresses.filter((each) => !each.startsWith('inproc:'))
  const existing = nonInproc.filter(
    (each) => !each.startsWith('ipc://') || ipcPathExists(each.slice('ipc://'.length)),
  )
  return [existing, nonInproc].find((each) => each.length > 0) ?? addresses
}

/** Whether an IPC path exists. Abstract names, which begin with `@`, have no file to check. */
function ipcPathExists(path: string): boolean {
  return path.startsWith('@') || existsSync(path)
}

/**
 * Resolves to the first channel that responds, or to the first in the list if none does. Each channel is
 * pinged when the previous one has failed, or has been silent for a while.
 */
export async function findResponsiveChannel(channels: readonly Channel[]): Promise<Channel | undefined> {
  const [first, ...others] = channels
  const connectedChannel = channels.find((each) => each.isConnected)
  if (connectedChannel || others.length === 0 || channels.every((each) => each.isFailing))
    return connectedChannel ?? first
  const pingAbort = new AbortController()
  let previousPing: Promise<unknown> = Promise.resolve()
  const pings = channels.map((each, index) => {
    const turn =
      index === 0
        ? previousPing
        : Promise.race([whenRejected(previousPing), pause(HEAD_START_MS, pingAbort.signal)])
    const answer = turn.then(async () => {
      if (!pingAbort.signal.aborted) await each.link.ping(PING_TIMEOUT_MS)
      return each
    })
    previousPing = answer
    return answer
  })
  return Promise.any(pings)
    .catch(() => first)
    .finally(() => pingAbort.abort())
}

/** Resolves if the promise rejects, and stays pending otherwise. */
function whenRejected(promise: Promise<unknown>): Promise<void> {
  return new Promise((resolve) => {
    promise.catch(() => resolve())
  })
}
