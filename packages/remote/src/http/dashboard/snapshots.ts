// What the views are built from: the monitor's current state, or a copy of it for a page that is paused. The
// gateway filters and pages the lists, so a paused page needs it to keep the figures.

import { randomUUID } from 'node:crypto'
import { HttpFailure } from '../failure.ts'
import type { InstanceStatus } from './instance.ts'
import type { Monitor } from './monitor.ts'
import type { NameserverRow } from './views.ts'

/** The number of paused pages whose figures are kept. Another one replaces the one that was read longest ago. */
const MAX_KEPT_SNAPSHOTS = 8
/** A copy is dropped if its page has not read it for this long. */
const SNAPSHOT_LIFETIME_MS = 3_600_000

/** The monitored instances and nameservers at one moment. */
export interface Snapshot {
  readonly instances: readonly InstanceStatus[]
  readonly nameservers: readonly NameserverRow[]
  readonly hasNameserver: boolean
}

/** The snapshots of paused pages. */
export class KeptSnapshots {
  /** In the order in which they were last read. */
  readonly #byId = new Map<string, { snapshot: Snapshot; expiry: NodeJS.Timeout }>()

  /** Copies the monitor's state, and returns the copy's id. */
  add({ instances, nameservers, hasNameserver }: Monitor): string {
    const [oldest] = this.#byId.keys()
    if (oldest !== undefined && this.#byId.size >= MAX_KEPT_SNAPSHOTS) this.#delete(oldest)
    const id = randomUUID()
    const snapshot = { instances: instances.map((each) => each.freeze()), nameservers, hasNameserver }
    this.#byId.set(id, { snapshot, expiry: setTimeout(() => this.#delete(id), SNAPSHOT_LIFETIME_MS).unref() })
    return id
  }

  /** @throws {@link HttpFailure} 410 if the copy was dropped. */
  get(id: string): Snapshot {
    const kept = this.#byId.get(id)
    if (!kept)
      throw new HttpFailure(410, 'The gateway has dropped the paused figures. Resume to see current ones.')
    kept.expiry.refresh()
    this.#byId.delete(id)
    this.#byId.set(id, kept)
    return kept.snapshot
  }

  clear(): void {
    for (const id of this.#byId.keys()) this.#delete(id)
  }

  #delete(id: string): void {
    clearTimeout(this.#byId.get(id)?.expiry)
    this.#byId.delete(id)
  }
}
