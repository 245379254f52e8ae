import { randomInt } from 'node:crypto'
import { type AsyncScope, captureScope } from '../../common/async-scope.ts'
import { BadRequest, Gone } from '../../common/errors.ts'
import { type CallContext, runInCall } from '../../interface/call-context.ts'
import { membersOf } from '../../interface/expose.ts'
import type { References } from '../../protocol/type-codecs.ts'
import { Inflow } from '../streams/inflow.ts'
import { type AnyIterator, Outflow, type OutflowEvents } from '../streams/outflow.ts'
import type { StreamPort } from '../streams/stream-port.ts'
import { getStreamIterator } from '../streams/stream-sources.ts'
import { Upload } from '../streams/upload.ts'
import { findReferences, stubOrigins } from './by-reference.ts'
import { SentReferences } from './sent-references.ts'

/** The parts of a link that a {@link ReferenceTable} uses. */
export interface ReferencePort extends StreamPort {
  /** The references that pending calls have sent. */
  readonly pendingCalls: { readonly references: readonly SentReferences[] }
  /** Informs the peer that a reference is no longer used. */
  drop(id: number, count: number): void
  /** Creates the local function or object for the peer's reference `id`. */
  createStub(id: number, kind: 'function' | 'object'): object
  /**
   * Returns an introduction for a proxy of another connection: the URI with which the peer can connect to
   * that service itself. Returns null if the peer could not reach the service.
   */
  introduce(proxy: object): object | null
  /** Returns the proxy for an introduction from the peer. */
  resolveIntroduction(introduction: Readonly<Record<string, unknown>>): object
  /**
   * Creates the call context for a stream. Its signal is aborted when the stream ends, and it has no
   * deadline.
   */
  createStreamContext(): CallContext
}

interface ExportEntry {
  value: object
  count: number
  /** The async context of the code that last sent the value. */
  scope: AsyncScope
}

/** The references in one reply that are still in use, and the callback for when all have been released. */
interface ReplyReferences {
  readonly ids: Set<number>
  readonly onReleased: () => void
}

interface ImportEntry {
  stub: WeakRef<object>
  count: number
}

/**
 * The async context in which each method result was produced, until the result is sent. One context per reply
 * would not be enough, because the reply to a batch contains the results of many calls.
 */
const resultScopes = new WeakMap<object, AsyncScope>()

/**
 * Records the async context in which a result was produced. If the result is sent by reference, the peer's
 * calls to it run in that context.
 */
export function keepScope(result: unknown, scope: AsyncScope | undefined): void {
  if (scope && Object(result) === result) resultScopes.set(result as object, scope)
}

/** The references that one end of a session has sent and received. */
export class ReferenceTable implements References {
  readonly outflows: Map<number, Outflow> = new Map()
  readonly inflows: Map<number, Inflow> = new Map()
  readonly pythonTypes = { here: false, peer: false }
  readonly #port: ReferencePort
  readonly #exported = new Map<number, ExportEntry>()
  readonly #ids = new Map<object, number>()
  readonly #imported = new Map<number, ImportEntry>()
  readonly #stubFinalizer = new FinalizationRegistry<number>((id) => this.#forgetCollected(id))
  /** Cancels streams that were garbage-collected without being read, so that the peer can free them. */
  readonly #unreadStreamFinalizer = new FinalizationRegistry<number>((id) => {
    if (!this.#hasEnded) this.#port.emit('CANCEL', { stream: id })
  })
  readonly #repliesById = new Map<number, ReplyReferences[]>()
  readonly #waiting: (() => void)[] = []
  /** The ids that the current reply exports, while it is being encoded. */
  #replyIds: number[] | null = null
  #isCollecting = false
  #sent: SentReferences | undefined
  #lastId: number | undefined
  #hasEnded = false

  constructor(port: ReferencePort) {
    this.#port = port
  }

  /**
   * Returns a new reference id. Ids begin at a random number, so that a stale id from an earlier connection
   * does not match a current reference.
   */
  #newId(): number {
    this.#lastId = (this.#lastId ?? randomInt(2 ** 47)) + 1
    return this.#lastId
  }

  /** The number of functions and objects that the peer has references to. */
  get size(): number {
    return this.#exported.size
  }

  /** Resolves when the peer has read or cancelled all streams. */
  async waitForStreams(): Promise<void> {
    if (this.outflows.size > 0) await new Promise<void>((resolve) => this.#waiting.push(resolve))
  }

  /** Makes {@link waitForStreams} resolve now, for example because the peer has disconnected. */
  stopWaiting(): void {
    for (const resolve of this.#waiting.splice(0)) resolve()
  }

  /**
   * Runs `make` to encode a reply, and calls `onReleased` once the peer has released all references in it. If
   * `make` throws, its references are released immediately.
   */
  trackReply<Result>(make: () => Result, onReleased: () => void): Result {
    const replyIds: number[] = []
    this.#replyIds = replyIds
    try {
      const created = make()
      this.#replyIds = null
      if (replyIds.length === 0) onReleased()
      else this.#rememberReply({ ids: new Set(replyIds), onReleased })
      return created
    } catch (error) {
      this.#replyIds = null
      this.#revoke(replyIds)
      onReleased()
      throw error
    }
  }

  #rememberReply(reply: ReplyReferences): void {
    if (this.#hasEnded) reply.onReleased()
    else for (const id of reply.ids) this.#repliesById.set(id, [...(this.#repliesById.get(id) ?? []), reply])
  }

  #revoke(replyIds: readonly number[]): void {
    for (const id of replyIds) this.outflows.get(id)?.cancel()
    this.handleDrop(replyIds.map((id) => [id, 1]))
  }

  #notifyReleased(id: number): void {
    const replies = this.#repliesById.get(id)
    if (!replies) return
    this.#repliesById.delete(id)
    for (const { ids, onReleased } of replies) if (ids.delete(id) && ids.size === 0) onReleased()
  }

  send(value: object): unknown {
    const scope = this.#replyIds ? resultScopes.get(value) : undefined
    if (!scope) return this.#toReference(value)
    resultScopes.delete(value)
    return scope.runInAsyncScope(() => this.#toReference(value))
  }

  #toReference(value: object): unknown {
    const origin = stubOrigins.get(value)
    if (origin?.table === this) return { yours: origin.id }
    if (typeof value === 'function') return { function: this.export(value) }
    // If the peer cannot reach the proxy's service itself, export the proxy and forward its calls
    if (origin)
      return (origin.table === null && this.#port.introduce(value)) || { object: this.export(value) }
    const iterator = this.#isCollecting ? Upload.of(value) : getStreamIterator(value)
    if (iterator) return { stream: this.#exportStream(iterator) }
    return membersOf(value) ? { object: this.export(value) } : undefined
  }

  /**
   * Registers a function or object that is being sent by reference, and returns its id. Sending it again
   * increments its reference count.
   */
  export(value: object): number {
    const existingId = this.#ids.get(value)
    const entry = existingId === undefined ? undefined : this.#exported.get(existingId)
    if (existingId !== undefined && entry) {
      this.#replyIds?.push(existingId)
      entry.count++
      entry.scope = this.#noteSent(existingId)
      return existingId
    }
    const id = this.#newId()
    this.#ids.set(value, id)
    this.#exported.set(id, { value, count: 1, scope: this.#noteSent(id) })
    this.#replyIds?.push(id)
    return id
  }

  #noteSent(id: number): AsyncScope {
    if (!this.#isCollecting) return captureScope()
    this.#sent ??= new SentReferences()
    this.#sent.add(id)
    return this.#sent.scope
  }

  /**
   * Starts recording the references that are sent, while an outgoing call is encoded. {@link takeCollected}
   * returns them.
   */
  collect(): void {
    this.#isCollecting = true
  }

  /**
   * Stops the recording that {@link collect} has started. Returns the recorded references, or undefined if
   * there are none.
   */
  takeCollected(): SentReferences | undefined {
    const sent = this.#sent
    this.#isCollecting = false
    this.#sent = undefined
    return sent
  }

  #exportStream(iterator: AnyIterator): number {
    const id = this.#newId()
    const context = this.#port.createStreamContext()
    const scope = this.#noteSent(id)
    if (iterator instanceof Upload) this.#sent?.uploads.push(iterator)
    const events: OutflowEvents = {
      correlationId: context.correlationId,
      run: (body) => scope.runInAsyncScope(() => runInCall(context, body)),
      takeAnnotations: () => context.takeReplyAnnotations(),
      onError: (error) => context.streamFailed(error),
      onReaderLeft: () => {
        this.outflows.delete(id)
        context.abort()
        if (this.outflows.size === 0) this.stopWaiting()
      },
      onClose: () => {
        context.end()
        this.#notifyReleased(id)
      },
    }
    this.outflows.set(id, new Outflow(id, iterator, this.#port, events))
    this.#replyIds?.push(id)
    return id
  }

  receive(reference: unknown): unknown {
    const { yours, function: callable, object, stream, proxy } = (reference ?? {}) as Record<string, unknown>
    if (typeof yours === 'number') return this.getExported(yours)
    if (typeof stream === 'number') return this.#importStream(stream)
    if (typeof callable === 'number') return this.#import(callable, 'function')
    if (typeof object === 'number') return this.#import(object, 'object')
    if (proxy !== undefined) return this.#port.resolveIntroduction(reference as Record<string, unknown>)
    throw new BadRequest('The reference is malformed')
  }

  /** Releases the references in a received value that will not be decoded, so that the peer can free them. */
  releaseUnread(json: unknown): void {
    for (const { function: callable, object, stream } of findReferences(json)) {
      const id = callable ?? object
      if (typeof id === 'number') this.#port.drop(id, 1)
      if (typeof stream === 'number') this.#port.emit('CANCEL', { stream })
    }
  }

  #importStream(id: number): Inflow {
    const inflow = new Inflow(id, this.#port, {
      onStart: (self) => {
        this.#unreadStreamFinalizer.unregister(self)
        this.inflows.set(id, self)
        if (this.#hasEnded) self.fail()
      },
      onEnd: (self) => {
        this.#unreadStreamFinalizer.unregister(self)
        this.inflows.delete(id)
      },
    })
    this.#unreadStreamFinalizer.register(inflow, id, inflow)
    return inflow
  }

  #import(id: number, kind: 'function' | 'object'): object {
    const existingEntry = this.#imported.get(id)
    const stub = existingEntry?.stub.deref()
    if (existingEntry) existingEntry.count++
    if (stub) return stub
    const newStub = this.#port.createStub(id, kind)
    stubOrigins.set(newStub, { table: this, id })
    if (existingEntry) existingEntry.stub = new WeakRef(newStub)
    else this.#imported.set(id, { stub: new WeakRef(newStub), count: 1 })
    this.#stubFinalizer.register(newStub, id, newStub)
    return newStub
  }

  #forgetCollected(id: number): void {
    if (this.#imported.get(id)?.stub.deref() === undefined) this.#release(id)
  }

  #release(id: number): void {
    const entry = this.#imported.get(id)
    if (!entry) return
    this.#imported.delete(id)
    this.#port.drop(id, entry.count)
  }

  /** Informs the peer that a stub is no longer used. Returns whether the stub belongs to this table. */
  releaseStub(stub: object): boolean {
    const origin = stubOrigins.get(stub)
    if (origin?.table !== this) return false
    this.#stubFinalizer.unregister(stub)
    this.#release(origin.id)
    return true
  }

  /** Returns the exported function or object with this id. Throws {@link Gone} if it was released. */
  getExported(id: unknown): object {
    const entry = this.#exported.get(id as number)
    if (!entry) throw new Gone('The object was released')
    return entry.value
  }

  /** Returns the async context of the code that last sent the function or object with this id. */
  scopeOf(id: unknown): AsyncScope | undefined {
    return this.#exported.get(id as number)?.scope
  }

  /** Decrements the counts of references that the peer has released. */
  handleDrop(refs: unknown): void {
    if (!Array.isArray(refs)) return
    for (const [id, count] of refs.filter(Array.isArray)) {
      const entry = this.#exported.get(id)
      if (!entry || !(Number(count) > 0)) continue
      entry.count -= Number(count)
      if (entry.count > 0) continue
      this.#exported.delete(id)
      this.#ids.delete(entry.value)
      this.#notifyReleased(id)
    }
  }

  /**
   * Releases all references after the peer has lost the session. The arguments of pending calls are kept,
   * because these calls are sent again.
   */
  clear(): void {
    const keptCounts = new Map<number, number>()
    for (const { ids } of this.#port.pendingCalls.references)
      for (const [id, count] of ids) keptCounts.set(id, (keptCounts.get(id) ?? 0) + count)
    this.#imported.clear()
    this.handleDrop([...this.#exported].map(([id, { count }]) => [id, count - (keptCounts.get(id) ?? 0)]))
    for (const each of [...this.outflows.values()]) if (!keptCounts.has(each.id)) each.cancel()
    for (const each of [...this.inflows.values()]) each.fail()
  }

  /** Like {@link clear}, for a session that has ended and will not be restarted. */
  end(): void {
    this.#hasEnded = true
    this.clear()
  }
}
