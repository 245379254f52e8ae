import { createHash } from 'node:crypto'
import type { Channel } from './channel.ts'

/**
 * How to choose an instance for a call. The strategies are: of two random instances, the one with fewer calls in flight, or
 * with the shorter expected wait (its measured round trip times its calls in flight); random; round-robin; or by key, so that
 * calls with the same key reach the same instance while it is available.
 */
export type Balance = 'leastPending' | 'latency' | 'random' | 'roundRobin' | { readonly sticky: string }

let turn = 0

/** One of the channels; those that have failed are taken only when there is no other. */
export function choose(channels: readonly Channel[], balance: Balance): Channel | null {
  const sound = channels.filter((each) => !each.failing)
  const candidates = sound.length > 0 ? sound : channels
  if (candidates.length < 2) return candidates[0] ?? null
  if (typeof balance === 'object') return stickTo(balance.sticky, candidates)
  if (balance === 'roundRobin') return candidates[turn++ % candidates.length] ?? null
  const one = random(candidates)
  if (balance === 'random') return one
  const other = random(candidates.filter((each) => each !== one))
  const cost = balance === 'latency' ? waitOf : pendingOf
  return cost(other) < cost(one) ? other : one
}

function random(channels: readonly Channel[]): Channel {
  return channels[Math.floor(Math.random() * channels.length)] as Channel
}

/** Rendezvous hashing: when an instance comes or goes, only its own keys move. */
function stickTo(key: string, channels: readonly Channel[]): Channel | null {
  const weighed = channels.map((channel) => ({ channel, weight: weightOf(key, channel.endpoint) }))
  return weighed.reduce((best, each) => (each.weight > best.weight ? each : best)).channel
}

/** The same for everybody. */
export function weightOf(key: string, endpoint: string): number {
  return createHash('sha256').update(`${key}\0${endpoint}`).digest().readUIntBE(0, 6)
}

const pendingOf = ({ pending }: Channel): number => pending

/** Round trips in milliseconds; the latest counts for a third. */
const latencies = new WeakMap<Channel, number>()
const NEWEST = 1 / 3
const PING = 5000

/** Who was not measured is tried first. */
function waitOf(channel: Channel): number {
  return (latencies.get(channel) ?? 0) * (channel.pending + 1)
}

/** Measures the round trips to all of them, for `latency`. Never rejects. */
export async function measure(channels: readonly Channel[]): Promise<void> {
  await Promise.allSettled(
    channels.map(async (each) => {
      const now = await each.link.ping(PING)
      const before = latencies.get(each) ?? now
      latencies.set(each, before + (now - before) * NEWEST)
    }),
  )
}
