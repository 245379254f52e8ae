// The gateway's nameservers, as rows of the overview.

import type { Context } from '../../client/context.ts'
import { call } from '../../client/proxy.ts'
import { splitKey } from '../../transport/curve.ts'
import { messageOf, PROBE_TIMEOUT_MS } from '../probe.ts'
import { truncate } from './offered-tables.ts'
import { Outage } from './outage.ts'
import type { NameserverRow } from './views.ts'

type Status = Pick<NameserverRow, 'state' | 'note' | 'uptime' | 'peers'>

const CHECKING: Status = { state: 'checking', note: '', uptime: null, peers: null }

export class NameserverRows {
  readonly #context: Context
  #byAddress = new Map<string, { status: Status; outage: Outage }>()
  #isPolling = false

  constructor(context: Context) {
    this.#context = context
  }

  get rows(): NameserverRow[] {
    return this.#context.nameservers.toSorted().map((address) => {
      const { status = CHECKING, outage } = this.#byAddress.get(address) ?? {}
      const down = status.state === 'down' ? (outage?.since ?? null) : null
      return { address: splitKey(address).endpoint, ...status, down }
    })
  }

  /** Polls all nameservers, unless a poll is in progress. Never rejects. */
  async poll(): Promise<void> {
    if (this.#isPolling) return
    this.#isPolling = true
    const addresses = this.#context.nameservers
    const polledAt = Date.now()
    const byAddress = this.#byAddress
    const results = await this.#context.tellAll((each) =>
      call(each, { timeout: PROBE_TIMEOUT_MS, retries: 0 }).stat(),
    )
    this.#isPolling = false
    for (const [index, result] of results.entries()) {
      const address = addresses[index] ?? ''
      const outage = byAddress.get(address)?.outage ?? new Outage()
      outage.record(result.status === 'fulfilled', polledAt)
      byAddress.set(address, { status: toStatus(result), outage })
    }
  }

  /** Resets the state of every nameserver to `checking`. Called when polling stops. */
  pause(): void {
    const entries = [...this.#byAddress]
    for (const [, { outage }] of entries) outage.pause()
    this.#byAddress = new Map(entries.map(([address, { outage }]) => [address, { status: CHECKING, outage }]))
  }
}

function toStatus(result: PromiseSettledResult<unknown>): Status {
  if (result.status === 'rejected')
    return { ...CHECKING, state: 'down', note: truncate(messageOf(result.reason)) }
  // PyCOM's nameserver does not report these fields
  const { uptime, peers: total, heard } = Object(result.value) as Record<string, unknown>
  const peers = typeof total === 'number' && typeof heard === 'number' ? { total, connected: heard } : null
  const isSplit = peers !== null && peers.connected < peers.total
  return {
    state: isSplit ? 'warning' : 'up',
    note: isSplit ? 'It is not connected to all of its peers, so its names may be out of date' : '',
    uptime: typeof uptime === 'number' ? uptime / 1000 : null,
    peers,
  }
}
