import { existsSync } from 'node:fs'
import { pause } from '../common/waiting.ts'
import type { Channel } from './channel.ts'

/** The time without a reply after which the next address is tried, too. */
const HEAD_START = 250
/** How long to wait for a reply. It is short, because the lookup of all other instances waits for it. */
const PATIENCE = 1000

/**
 * Returns the addresses of a service that may be reachable from here. IPC addresses whose socket file is
 * missing, and inproc addresses, are returned only if there are no others.
 */
export function usable(addresses: readonly string[]): readonly string[] {
  const outside = addresses.filter((each) => !each.startsWith('inproc:'))
  const there = outside.filter((each) => !each.startsWith('ipc://') || isThere(each.slice('ipc://'.length)))
  return [there, outside].find((each) => each.length > 0) ?? addresses
}

/** Whether an IPC path exists. Abstract names, which begin with `@`, have no file to check. */
function isThere(path: string): boolean {
  return path.startsWith('@') || existsSync(path)
}

/**
 * Resolves to the first channel that responds, or to the first in the list if none does. Each channel is
 * pinged when the previous one has failed, or has been silent for a while.
 */
export async function firstToAnswer(channels: readonly Channel[]): Promise<Channel | undefined> {
  const [first, ...others] = channels
  const known = channels.find((each) => each.connected)
  if (known || others.length === 0 || channels.every((each) => each.failing)) return known ?? first
  const found = new AbortController()
  let before: Promise<unknown> = Promise.resolve()
  const asked = channels.map((each, index) => {
    const turn = index === 0 ? before : Promise.race([failed(before), pause(HEAD_START, found.signal)])
    const answer = turn.then(async () => {
      if (!found.signal.aborted) await each.link.ping(PATIENCE)
      return each
    })
    before = answer
    return answer
  })
  return Promise.any(asked)
    .catch(() => first)
    .finally(() => found.abort())
}

/** Resolves if the promise rejects, and stays pending otherwise. */
function failed(promise: Promise<unknown>): Promise<void> {
  return new Promise((resolve) => {
    promise.catch(() => resolve())
  })
}
