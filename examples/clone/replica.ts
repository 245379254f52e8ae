import { EventEmitter, once } from 'node:events'
import { CzmqError, Dealer, Push, Subscriber, type WaitOptions } from 'czmq'
import {
  type Change,
  COMPLETE,
  decode,
  deriveAddresses,
  encode,
  HEARTBEAT,
  READY,
  SNAPSHOT,
} from './message.ts'

/** The options of a {@link Replica}. */
export interface ReplicaOptions {
  /** The servers' addresses. If one stops responding, the next is tried. */
  servers: string[]
  /** The prefix of the keys to replicate, such as `'/weather/'`. Default: all keys. */
  subtree?: string
  /** See {@link Replica.timeout}. */
  timeout?: number
}

/** A live copy of a server's keys and values, through which they can also be changed. */
export class Replica extends EventEmitter<{ change: [Change]; server: [string]; silence: [] }> {
  /** The latest change of each key. */
  readonly values = new Map<string, Change>()
  /** The sequence number of the latest change received. */
  sequence = 0
  /** Milliseconds of silence after which a server is considered dead. It should span several heartbeats. */
  timeout: number
  readonly #servers: string[]
  readonly #subtree: string
  /** The local changes that the server has not published yet. */
  readonly #unconfirmed = new Map<string, Change>()
  #changes: Push | null = null

  constructor({ servers, subtree = '', timeout = 3000 }: ReplicaOptions) {
    super()
    this.#servers = servers
    this.#subtree = subtree
    this.timeout = timeout
  }

  /**
   * Sets a value; an empty value removes the key. The change is resent after a failover, until a server
   * confirms it.
   */
  set(key: string, value: string, ttl = 0): void {
    const id = Buffer.from(crypto.randomUUID())
    const change = { key, value, ttl, id, sequence: 0 }
    this.#unconfirmed.set(String(id), change)
    this.#changes?.trySend(encode(change))
  }

  /** Resolves when a server has confirmed all local changes. */
  async waitForConfirmation(signal: AbortSignal): Promise<void> {
    while (this.#unconfirmed.size > 0) await once(this, 'change', { signal })
  }

  /** Follows one server at a time, until `signal` is aborted. */
  async run(signal: AbortSignal): Promise<void> {
    for (let turn = 0; ;) {
      try {
        await this.#follow(this.#servers[turn % this.#servers.length] ?? '', signal)
      } catch (error) {
        if (signal.aborted) return
        if (!(error instanceof CzmqError && error.code === 'EAGAIN')) throw error
        this.emit('silence')
        turn++
      }
    }
  }

  /** Follows a server, and resolves if it restarts. Rejects with `EAGAIN` if it is silent for too long. */
  async #follow(server: string, signal: AbortSignal): Promise<void> {
    const addresses = deriveAddresses(server)
    using updates = new Subscriber()
    updates.subscribe(this.#subtree, HEARTBEAT)
    updates.connect(addresses.updates)
    // Wait until the subscription is active, so that no change after the snapshot is missed
    await updates.receive(this.#waitOptions(signal))
    using snapshots = new Dealer({ linger: 0 })
    snapshots.connect(addresses.snapshots)
    await snapshots.send([SNAPSHOT, this.#subtree])
    await this.#receiveSnapshot(snapshots, signal)
    this.emit('server', server)
    using changes = new Push({ linger: 1000 })
    changes.connect(addresses.changes)
    for (const each of this.#unconfirmed.values()) changes.trySend(encode(each))
    this.#changes = changes
    try {
      while (this.#handleUpdate(await updates.receive(this.#waitOptions(signal))));
    } finally {
      this.#changes = null
    }
  }

  #waitOptions(signal: AbortSignal): WaitOptions {
    return { timeout: this.timeout, signal }
  }

  async #receiveSnapshot(snapshots: Dealer, signal: AbortSignal): Promise<void> {
    const found = new Map<string, Change>()
    for (;;) {
      const change = decode(await snapshots.receive(this.#waitOptions(signal)))
      if (!change) continue
      if (change.key !== COMPLETE) {
        found.set(change.key, change)
        continue
      }
      this.#replaceValues(found, change.sequence)
      return
    }
  }

  #replaceValues(found: Map<string, Change>, sequence: number): void {
    for (const [key, change] of this.values) {
      if (!found.has(key)) this.#apply({ ...change, value: '', ttl: 0 })
    }
    for (const [key, change] of found) {
      if (this.values.get(key)?.value !== change.value) this.#apply(change)
    }
    this.sequence = sequence
  }

  /** Handles an update or heartbeat. Returns false if the server has restarted since the snapshot. */
  #handleUpdate(message: Buffer[]): boolean {
    const change = decode(message)
    if (change?.key === HEARTBEAT) return change.value !== READY && change.sequence >= this.sequence
    // Skip changes that the snapshot already included
    if (!change || change.sequence <= this.sequence) return true
    this.sequence = change.sequence
    this.#apply(change)
    return true
  }

  #apply(change: Change): void {
    // Both an update and a snapshot can confirm a local change
    this.#unconfirmed.delete(String(change.id))
    if (change.value === '') this.values.delete(change.key)
    else this.values.set(change.key, change)
    this.emit('change', change)
  }
}
