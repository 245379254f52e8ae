import { existsSync } from 'node:fs'
import { pause } from '../common/waiting.ts'
import type { Channel } from './channel.ts'

/** After so many milliseconds without an answer the next address is tried, too. */
const HEAD_START = 250
/** So long an answer is waited for: other services may be there, which wait for that. */
const PATIENCE = 1000

/** The addresses that can be those of a service from here: sockets of ipc that are there, and inproc only without others. */
export function usable(addresses: readonly string[]): readonly string[] {
  const outside = addresses.filter((each) => !each.startsWith('inproc:'))
  const there = outside.filter((each) => !each.startsWith('ipc://') || isThere(each.slice('ipc://'.length)))
  return [there, outside].find((each) => each.length > 0) ?? addresses
}

/** Names that begin with `@` are in no folder. */
function isThere(path: string): boolean {
  return path.startsWith('@') || existsSync(path)
}

/**
 * The first of the channels that answers: each is asked when those before it have failed, or have not answered for a while.
 * When none does, it is the first.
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

/** Resolves when a promise is rejected, and never else. */
function failed(promise: Promise<unknown>): Promise<void> {
  return new Promise((resolve) => {
    promise.catch(() => resolve())
  })
}
