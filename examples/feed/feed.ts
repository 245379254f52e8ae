import { CzmqError, Router, type Socket, XPublisher } from 'czmq'

/** A snapshot travels in parts of about this size, so that a slow link shows progress before the timeout. */
const PART_LENGTH = 64 * 1024

interface Topic {
  /** The number of the latest change. Each topic has its own, so other topics leave no gaps. */
  number: number
  /** The JSON of `[key, value]`, by key. */
  entries: Map<string, string>
}

export interface FeedOptions {
  /** The milliseconds between heartbeats, 1000 by default. */
  heartbeat?: number
  /** Called for each socket before it binds, for example to call `curveServer`. */
  secure?: (socket: Socket) => void
}

/** Publishes the changes of keys and values, and serves snapshots to subscribers that have missed some. */
export class Feed {
  /** Identifies this run, because the numbers begin again after a restart. */
  readonly #epoch = crypto.randomUUID()
  readonly #topics = new Map<string, Topic>()
  readonly #changes = new XPublisher({ linger: 0 })
  // With a high-water mark, a large snapshot would have holes
  readonly #snapshots = new Router({ linger: 0, sendHighWaterMark: 0, mandatory: true })
  readonly #heartbeat: number

  constructor({ heartbeat = 1000, secure }: FeedOptions = {}) {
    this.#heartbeat = heartbeat
    secure?.(this.#changes)
    secure?.(this.#snapshots)
  }

  /** Resolves to the actual addresses. */
  async bind(changes: string, snapshots: string): Promise<[string, string]> {
    return [await this.#changes.bind(changes), await this.#snapshots.bind(snapshots)]
  }

  /** Sets a key to a JSON value, or deletes it if the value is undefined. */
  set(name: string, key: string, value: unknown): void {
    const entry = JSON.stringify(value === undefined ? [key] : [key, value])
    const topic = this.#topics.getOrInsertComputed(name, () => ({ number: 0, entries: new Map() }))
    if (value === undefined) topic.entries.delete(key)
    else topic.entries.set(key, entry)
    topic.number++
    this.#changes.trySend([name, this.#positionOf(name), entry])
  }

  /** Serves the subscribers until the feed is closed. */
  async run(): Promise<void> {
    await Promise.all([this.#sendHeartbeats(), this.#serveSnapshots()])
  }

  close(): void {
    this.#changes.close()
    this.#snapshots.close()
  }

  /** Repeats the position of each subscribed topic, which reveals a gap that no change follows. */
  async #sendHeartbeats(): Promise<void> {
    const names = new Set<string>()
    using _timer = setInterval(() => {
      for (const name of names) this.#changes.trySend([name, this.#positionOf(name)])
    }, this.#heartbeat)

    for await (const [request] of this.#changes) {
      if (request?.[0] === 1) names.add(request.toString('utf8', 1))
      if (request?.[0] === 0) names.delete(request.toString('utf8', 1))
    }
  }

  async #serveSnapshots(): Promise<void> {
    for await (const [client = '', name] of this.#snapshots) {
      try {
        this.#sendSnapshot(client, String(name))
      } catch (error) {
        if (!(error instanceof CzmqError && error.code === 'EHOSTUNREACH')) throw error
      }
    }
  }

  /** Never yields, so the entries are exactly those of the position. */
  #sendSnapshot(client: Buffer | string, name: string): void {
    let part = ''
    for (const entry of this.#topics.get(name)?.entries.values() ?? []) {
      part += part === '' ? entry : `,${entry}`
      if (part.length < PART_LENGTH) continue
      this.#snapshots.trySend([client, `[${part}]`])
      part = ''
    }
    this.#snapshots.trySend([client, `[${part}]`, this.#positionOf(name)])
  }

  #positionOf(name: string): string {
    return `${this.#epoch} ${this.#topics.get(name)?.number ?? 0}`
  }
}
