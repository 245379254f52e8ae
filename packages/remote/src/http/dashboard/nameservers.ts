// The gateway's nameservers, as rows of the overview.

import type { Context } from '../../client/context.ts'
import { call } from '../../client/proxy.ts'
import { splitKey } from '../../transport/curve.ts'
import { messageOf, PROBE_TIMEOUT } from '../probe.ts'
import { shortened } from './offered-tables.ts'
import { Outage } from './outage.ts'
import type { NameserverRow } from './views.ts'

type Status = Pick<NameserverRow, 'state' | 'note' | 'uptime' | 'peers'>

const CHECKING: Status = { state: 'checking', note: '', uptime: null, peers: null }

export class NameserverRows {
  readonly #context: Context
  #known = new Map<string, { status: Status; outage: Outage }>()
  #isAsking = false

  constructor(context: Context) {
    this.#context = context
  }

  get rows(): NameserverRow[] {
    return this.#context.nameservers.toSorted().map((place) => {
      const { status = CHECKING, outage } = this.#known.get(place) ?? {}
      return { address: splitKey(place).endpoint, ...status, down: outage?.since ?? null }
    })
  }

  /** Polls all nameservers, unless a poll is in progress. Never rejects. */
  async ask(): Promise<void> {
    if (this.#isAsking) return
    this.#isAsking = true
    const [places, askedAt, known] = [this.#context.nameservers, Date.now(), this.#known]
    const results = await this.#context.tellAll((each) =>
      call(each, { timeout: PROBE_TIMEOUT, retries: 0 }).stat(),
    )
    this.#isAsking = false
    for (const [index, result] of results.entries()) {
      const place = places[index] ?? ''
      const outage = known.get(place)?.outage ?? new Outage()
      outage.note(result.status === 'fulfilled', askedAt)
      known.set(place, { status: statusOf(result), outage })
    }
  }

  /** Resets all states to unknown, because polling is suspended. */
  pause(): void {
    this.#known = new Map()
  }
}

function statusOf(result: PromiseSettledResult<unknown>): Status {
  if (result.status === 'rejected')
    return { ...CHECKING, state: 'down', note: shortened(messageOf(result.reason)) }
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
