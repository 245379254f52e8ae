import { EtcdClient, type EtcdHeader, type EtcdPair, toBase64 } from './etcd-client.ts'
import { EtcdCopy } from './etcd-copy.ts'

interface EtcdResponse {
  header: EtcdHeader
}
interface RangeResponse extends EtcdResponse {
  kvs?: EtcdPair[]
  count?: string
}

/** The id of a cluster and its latest known revision, which must never decrease. */
interface History {
  cluster?: string
  newest: number
}

/** The interval for checking the watched member. */
const CHECK_INTERVAL_MS = 3000
/** The delay before restarting a watch. */
const RETRY_DELAY_MS = 200

/**
 * Keeps a local copy of the keys under a prefix, by watching one member of the cluster.
 *
 * A watch can stall unnoticed: the connection may be dead, the member frozen or partitioned, or a proxy may
 * route each request to a different member. So the member is also polled for its latest change. If the watch
 * does not deliver that change, the watch moves to the next member.
 */
export class EtcdCluster {
  readonly copy: EtcdCopy
  readonly #client: EtcdClient
  readonly #range: { key: string; range_end: string }
  #history: History = { newest: 0 }
  #loading: Promise<void> | null = null
  #watchController = new AbortController()
  /**
   * If the copy was behind the member at the last check, the copy's revision at that time; otherwise null.
   */
  #laggingRevision: number | null = null
  #isClosed = false
  #wake: () => void = () => undefined
  #watchLoop: Promise<void> = Promise.resolve()

  constructor(endpoints: readonly string[], prefix: string, timeout: number) {
    this.#client = new EtcdClient(endpoints, timeout)
    this.copy = new EtcdCopy(prefix)
    this.#range = { key: toBase64(prefix), range_end: toBase64(rangeEndOf(prefix)) }
  }

  /** Loads all keys, and starts watching. Rejects with a {@link StoreError} if loading fails. */
  async open(): Promise<void> {
    await this.load()
    this.#watchLoop = this.#watchMembers()
  }

  /** Sends a request about a lease. Unlike `postChecked`, it does not check the revision of the response. */
  post<Result>(path: string, body: unknown): Promise<Result> {
    return this.#client.post<Result>(path, body)
  }

  /**
   * Sends a request that reads or changes keys. Reloads all keys if the response shows that etcd was restored
   * or wiped.
   */
  postChecked<Result extends EtcdResponse>(path: string, body: unknown): Promise<Result> {
    return this.#checkHistory(() => this.#client.post<Result>(path, body))
  }

  /**
   * Sends a request, and checks the revision of its response. A lower revision than before, or another
   * cluster id, means that etcd was restored or wiped. All keys are then reloaded.
   */
  async #checkHistory<Result extends EtcdResponse>(ask: () => Promise<Result>): Promise<Result> {
    const history = this.#history
    const minRevision = Math.max(history.newest, this.copy.revision)
    const answer = await ask()
    const { cluster_id, revision } = answer.header
    history.cluster ??= cluster_id
    if (history.cluster === cluster_id && Number(revision) >= minRevision) {
      history.newest = Math.max(history.newest, Number(revision))
      return answer
    }

    if (history === this.#history) {
      this.#history = { newest: 0 }
      this.copy.resetRevisions()
      this.#loading = null
      await this.load()
    } else await this.#loading
    return answer
  }

  /** Reloads all keys, and restarts the watch from the revision that was loaded. */
  load(): Promise<void> {
    const loading =
      this.#loading ??
      this.#load().finally(() => {
        if (this.#loading === loading) this.#loading = null
      })
    this.#loading = loading
    return loading
  }

  async #load(): Promise<void> {
    const { header, kvs = [] } = await this.postChecked<RangeResponse>('kv/range', this.#range)
    if (this.#isClosed) return
    this.copy.replace(kvs, Number(header.revision))
    this.#watchController.abort()
  }

  /**
   * Watches one member until its watch ends, then the next. Reloads all keys between two watches, because
   * etcd may have been compacted or replaced meanwhile.
   */
  async #watchMembers(): Promise<void> {
    const { endpoints } = this.#client
    let isLoaded = true
    for (let at = 0; !this.#isClosed; at = (at + 1) % endpoints.length) {
      if (isLoaded) await this.#watch(endpoints[at] ?? '')
      if (this.#isClosed) return
      await this.#sleep()
      isLoaded = await this.load().then(
        () => true,
        () => false,
      )
    }
  }

  /** Applies the changes from one member, until its watch ends or stalls. */
  async #watch(endpoint: string): Promise<void> {
    const watchController = new AbortController()
    this.#watchController = watchController
    this.#laggingRevision = null
    const checkTimer = setInterval(
      () => void this.#checkWatch(endpoint, watchController),
      CHECK_INTERVAL_MS,
    ).unref()

    try {
      const request = { ...this.#range, start_revision: String(this.copy.revision + 1) }
      for await (const news of this.#client.watch(endpoint, request, watchController.signal)) {
        if (watchController.signal.aborted) return
        if (news.compact_revision !== undefined || news.canceled === true) return
        for (const { type, kv } of news.events ?? []) {
          const revision = Number(kv.mod_revision)
          this.copy.applyPair(this.copy.serviceOf(kv), type === 'DELETE' ? undefined : kv, revision)
          this.copy.revision = revision
        }
      }
    } catch {
      // The watch has failed. `#watchMembers` continues with the next member
    } finally {
      clearInterval(checkTimer)
      watchController.abort()
    }
  }

  /** Aborts the watch if the member does not respond, or has changes that the watch has not delivered. */
  async #checkWatch(endpoint: string, watchController: AbortController): Promise<void> {
    try {
      const isCurrent = await this.#isCurrent(endpoint)
      if (watchController.signal.aborted) return
      const isStalled = !isCurrent && this.#laggingRevision === this.copy.revision
      this.#laggingRevision = isCurrent ? null : this.copy.revision
      if (isStalled || !this.copy.confirm()) watchController.abort()
    } catch {
      watchController.abort()
    }
  }

  /**
   * Checks whether the copy has all of a member's changes. Rejects if the member has no leader, because it
   * then does not respond.
   */
  async #isCurrent(endpoint: string): Promise<boolean> {
    const { copy } = this
    const ask = (body: object): Promise<RangeResponse> =>
      this.#checkHistory(() => this.#client.postTo<RangeResponse>(endpoint, 'kv/range', body))
    const { header } = await ask({ key: this.#range.key })
    if (Number(header.revision) <= copy.revision) return true
    const newestKeyQuery = { limit: '1', keys_only: true, sort_order: 'DESCEND', sort_target: 'MOD' }
    const response = await ask({ ...this.#range, ...newestKeyQuery })
    const modRevision = Number(response.kvs?.[0]?.mod_revision ?? 0)
    if (modRevision > copy.revision || Number(response.count ?? 0) !== copy.size) return false
    // Advance the revision, so that a later watch need not scan the changes to unrelated keys
    copy.revision = Math.max(copy.revision, Number(response.header.revision))
    return true
  }

  #sleep(): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, RETRY_DELAY_MS).unref()
      this.#wake = () => {
        clearTimeout(timer)
        resolve()
      }
    })
  }

  async close(): Promise<void> {
    this.#isClosed = true
    this.#wake()
    this.#watchController.abort()
    await this.#watchLoop
    this.copy.records.close()
  }
}

/** Returns the end of the key range for a prefix: the first string after all that begin with it. */
function rangeEndOf(prefix: string): string {
  return prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1)
}
