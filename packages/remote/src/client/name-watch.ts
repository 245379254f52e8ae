import { onAbort } from '../common/abort-signals.ts'
import { after } from '../common/timer.ts'
import { outsideCalls } from '../interface/call-context.ts'
import type {
  NameChange,
  NameFilter,
  NameNews,
  NameRecord,
  NameserverApi,
} from '../services/nameserver-api.ts'
import type { Nameservers } from './nameservers.ts'
import { call } from './proxy.ts'
import type { Remote } from './remote-types.ts'

/** The range of delays between attempts to reach the nameservers. */
const [FIRST_PAUSE, MOST_PAUSE] = [100, 2000]

/** The number of unread changes beyond which no more are requested. */
const MOST_READY = 1000

/** The options of a {@link NameWatch}. */
export interface WatchOptions {
  nameservers: Nameservers
  connect: (address: string) => Remote<NameserverApi>
  filter: NameFilter | undefined
  signal: AbortSignal | undefined
  /** Called when the watch has ended. */
  ended: () => void
}

/**
 * Yields the changes of names. If a nameserver is lost, the watch continues at the next one, from the same
 * position if possible. It yields only differences from the known records, so no change is repeated and no
 * removal is missed.
 */
export class NameWatch implements AsyncIterableIterator<NameChange> {
  readonly #options: WatchOptions
  readonly #known = new Map<string, NameRecord>()
  readonly #ready: NameChange[] = []
  readonly #waiting: ((result: IteratorResult<NameChange>) => void)[] = []
  /** The position in the nameserver's stream of changes. */
  #at: string | undefined
  #news: AsyncIterator<NameNews> | null = null
  #ended = false
  #begun = false
  readonly #forgetSignal: (() => void) | undefined
  #wake: () => void = () => undefined

  constructor(options: WatchOptions) {
    this.#options = options
    this.#forgetSignal = options.signal && onAbort(options.signal, () => void this.return())
    if (options.signal?.aborted) this.#ended = true
  }

  [Symbol.asyncIterator](): this {
    return this
  }

  async next(): Promise<IteratorResult<NameChange>> {
    const change = this.#ready.shift()
    if (this.#ready.length === 0) this.#wake()
    if (change) return { value: change, done: false }
    if (this.#ended) return { value: undefined, done: true }
    if (!this.#begun) void outsideCalls(() => this.#run())
    this.#begun = true
    return new Promise((resolve) => this.#waiting.push(resolve))
  }

  async #run(): Promise<void> {
    for (let pause = FIRST_PAUSE; !this.#ended; pause = Math.min(2 * pause, MOST_PAUSE)) {
      for (const each of this.#options.nameservers.addresses) {
        if (this.#ended) return
        if (await this.#read(each)) pause = FIRST_PAUSE
      }
      await this.#sleep(pause)
    }
  }

  /** Reads a nameserver's changes until it is lost. Resolves to whether it has sent any. */
  async #read(address: string): Promise<boolean> {
    const { nameservers, filter } = this.#options
    let told = false
    try {
      const nameserver = call(this.#options.connect(await nameservers.resolve(address)), { timeout: 2000 })
      this.#news = (await nameserver.follow(filter ?? null, this.#at))[Symbol.asyncIterator]()
      for (;;) {
        const { value, done } = await this.#news.next()
        if (done || this.#ended) break
        told = true
        this.#take(value)
        if (this.#ready.length > MOST_READY) await this.#sleep(Number.POSITIVE_INFINITY)
      }
    } catch {
      nameservers.forget(address)
    }
    this.#news = null
    return told
  }

  #take(news: NameNews): void {
    this.#at = news.at
    if (news.type !== 'all') {
      this.#change(news.type === 'gone' ? null : news.record, news.record)
      return
    }
    const services = new Set(news.records.map((each) => each.service))
    for (const each of [...this.#known.values()]) if (!services.has(each.service)) this.#change(null, each)
    for (const each of news.records) this.#change(each, each)
  }

  /** Updates the known record of a service, and yields the difference, if there is one. */
  #change(now: NameRecord | null, { service }: NameRecord): void {
    const before = this.#known.get(service)
    if (now) this.#known.set(service, now)
    else this.#known.delete(service)
    if (now && !before) this.#tell({ type: 'registered', record: now })
    else if (now && before && !isSame(now, before)) this.#tell({ type: 'changed', record: now })
    else if (!now && before) this.#tell({ type: 'gone', record: before })
  }

  #tell(change: NameChange): void {
    const waiting = this.#waiting.shift()
    if (waiting) waiting({ value: change, done: false })
    else this.#ready.push(change)
  }

  #sleep(time: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = after(time, resolve)
      this.#wake = () => {
        clearTimeout(timer)
        resolve()
      }
    })
  }

  async return(): Promise<IteratorResult<NameChange>> {
    this.#ended = true
    this.#forgetSignal?.()
    this.#options.ended()
    this.#ready.length = 0
    this.#wake()
    await this.#news?.return?.()
    for (const each of this.#waiting.splice(0)) each({ value: undefined, done: true })
    return { value: undefined, done: true }
  }
}

function isSame(one: NameRecord, other: NameRecord): boolean {
  const text = ({ address, legacyAddress, interfaces, metadata, data, key, boot }: NameRecord): string =>
    JSON.stringify([address, legacyAddress, interfaces, metadata, data, key, boot])
  return text(one) === text(other)
}
