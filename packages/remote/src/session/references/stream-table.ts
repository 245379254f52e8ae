import { BoundedMap } from '../../../../shared/src/bounded-map.ts'
import type { AsyncScope } from '../../common/async-scope.ts'
import { ConnectionLost, type RemoteError } from '../../common/errors.ts'
import { type CallContext, runInCall } from '../../interface/call-context.ts'
import type { Header } from '../../protocol/messages.ts'
import { Inflow, type InflowEvents } from '../streams/inflow.ts'
import { Outflow, type OutflowEvents } from '../streams/outflow.ts'
import type { StreamPort } from '../streams/stream-port.ts'
import type { StreamSource } from '../streams/stream-source.ts'
import { discardStreams } from './held-streams.ts'
import { releaseReceived } from './received-references.ts'

/** The parts of a link that a {@link StreamTable} uses. */
export interface StreamTablePort extends StreamPort {
  /**
   * Creates the call context for a stream. Its signal is aborted when the stream ends, and it has no
   * deadline.
   */
  createStreamContext(): CallContext
  /**
   * Called if too many uploads (streams passed as arguments) are still open and unread after their calls have
   * finished.
   */
  warnOfUnreadUploads(count: number): void
}

/** The parts of a reference table that its streams use. */
export interface StreamOwner {
  readonly hasEnded: boolean
  releaseUnusedReferences(json: unknown): void
  notifyReleased(id: number): void
}

/** The ids in the arguments of pending calls. Their streams stay open, because those calls may be sent again. */
type KeptIds = Pick<ReadonlySet<number>, 'has'>

/**
 * A session warns once this many argument streams (uploads) are unread after their calls have ended.
 */
const MAX_UNREAD_UPLOADS = 100
/** The maximum number of ended streams that are remembered in case late items arrive. */
const MAX_ENDED_STREAMS = 1000

/** The streams that one end of a session sends and receives. */
export class StreamTable {
  readonly outflows: Map<number, Outflow> = new Map()
  readonly inflows: Map<number, Inflow> = new Map()
  /** The progress listeners for the streams in the arguments of pending calls, by stream id. */
  readonly uploadListeners: Map<number, () => void> = new Map()
  /**
   * Whether attempts to connect to the peer are refused. Streams then fail instead of waiting for a
   * reconnection.
   */
  isPeerDead = false
  /** Creates the error for incoming streams, if the peer has reported why it ends the session. */
  createEndError: (() => RemoteError) | undefined
  hasHadStreams = false
  readonly #port: StreamTablePort
  readonly #owner: StreamOwner
  /** Created on demand, because most sessions have no streams. */
  #unreadStreamFinalizer: FinalizationRegistry<number> | undefined
  readonly #waiting: (() => void)[] = []
  readonly #unreadUploads = new Set<number>()
  /**
   * The number of items received for each ended stream, by stream id. If items arrive late, the count
   * shows which of them are duplicates, so that their references are not released twice.
   */
  readonly #endedStreams = new BoundedMap<number, number>(MAX_ENDED_STREAMS)

  constructor(port: StreamTablePort, owner: StreamOwner) {
    this.#port = port
    this.#owner = owner
  }

  /** Registers an outgoing stream, whose source is read in `scope`. */
  send(id: number, source: StreamSource, scope: AsyncScope): Outflow {
    const context = this.#port.createStreamContext()
    const events: OutflowEvents = {
      correlationId: context.correlationId,
      run: (body) => scope.runInAsyncScope(() => runInCall(context, body)),
      runCleanup: (body) => scope.runInAsyncScope(() => runInCall(context.forCleanup(), body)),
      takeAnnotations: () => context.takeReplyAnnotations(),
      findFailure: () => context.lateFailure,
      onProgress: () => this.uploadListeners.get(id)?.(),
      onUnsent: discardStreams,
      onError: (error) => context.streamFailed(error),
      onReaderLeft: () => {
        this.outflows.delete(id)
        context.abort()
        if (this.outflows.size === 0) this.stopWaiting()
      },
      onClose: () => {
        context.end()
        this.#owner.notifyReleased(id)
      },
    }

    const outflow = new Outflow(id, source, this.#port, events)
    this.outflows.set(id, outflow)
    this.hasHadStreams = true
    return outflow
  }

  /** Resolves when the peer has read or cancelled all streams. */
  async waitForStreams(): Promise<void> {
    if (this.outflows.size > 0) await new Promise<void>((resolve) => this.#waiting.push(resolve))
  }

  /** Makes {@link waitForStreams} resolve now, for example because the peer has disconnected. */
  stopWaiting(): void {
    for (const resolve of this.#waiting.splice(0)) resolve()
  }

  /** Creates an incoming stream. It enters `inflows` only once it is read. */
  receive(id: number): Inflow {
    const inflow = new Inflow(id, this.#port, this.#inflowEvents)
    this.#unreadStreamFinalizer ??= this.#createStreamFinalizer()
    this.#unreadStreamFinalizer.register(inflow, id, inflow)
    this.hasHadStreams = true
    return inflow
  }

  readonly #inflowEvents: InflowEvents = {
    onStart: (inflow) => {
      this.#markAsRead(inflow)
      this.inflows.set(inflow.id, inflow)
      if (this.#owner.hasEnded) inflow.fail(this.createEndError?.())
      else if (this.isPeerDead) inflow.cancel(createDeadPeerError())
    },
    onEnd: (inflow) => {
      this.#markAsRead(inflow)
      if (this.inflows.delete(inflow.id)) this.#endedStreams.set(inflow.id, inflow.receivedCount)
    },
    onDiscard: releaseReceived,
    onSkip: (values) => this.#owner.releaseUnusedReferences(values),
  }

  #markAsRead(inflow: Inflow): void {
    this.#unreadStreamFinalizer?.unregister(inflow)
    this.#unreadUploads.delete(inflow.id)
  }

  /**
   * Creates the registry that cancels a stream if it is garbage-collected without having been read. The peer
   * can then free the stream.
   */
  #createStreamFinalizer(): FinalizationRegistry<number> {
    return new FinalizationRegistry((id) => {
      this.#unreadUploads.delete(id)
      if (!this.#owner.hasEnded) this.#port.emit('CANCEL', { stream: id })
    })
  }

  /** Releases the references in an ITEM or END message that arrives after its stream was ended locally. */
  releaseLateItems({ id, seq, values, result }: Header): void {
    const receivedCount = this.#endedStreams.get(id as number)
    if (receivedCount === undefined) return

    // Only END has no values
    if (!Array.isArray(values)) {
      this.#endedStreams.delete(id as number)
      this.#owner.releaseUnusedReferences(result)
      return
    }

    // `seq` is the index of the message's first item
    this.#owner.releaseUnusedReferences(values.slice(Math.max(0, receivedCount - Number(seq))))
    this.#endedStreams.set(id as number, Math.max(receivedCount, Number(seq) + values.length))
  }

  /** Forgets an ended stream once all its items and its END message have arrived. */
  forgetEndedStream(id: number): void {
    this.#endedStreams.delete(id)
  }

  /**
   * Records that a call has ended before its method began to read this upload. Warns if there are too many
   * unread uploads.
   */
  noteUnreadUpload({ id }: Inflow): void {
    const { size } = this.#unreadUploads.add(id)
    if (size >= MAX_UNREAD_UPLOADS) this.#port.warnOfUnreadUploads(size)
  }

  /** Ends the streams after the peer has lost the session. */
  clear(kept: KeptIds): void {
    this.#unreadUploads.clear()
    for (const each of [...this.inflows.values()]) each.fail(this.createEndError?.())
    this.#dropOutflows(kept)
    this.#endedStreams.clear()
  }

  /** Ends the streams because the peer refuses connections. */
  failForDeadPeer(kept: KeptIds): void {
    this.isPeerDead = true
    for (const each of [...this.inflows.values()]) each.cancel(createDeadPeerError())
    this.#dropOutflows(kept)
  }

  #dropOutflows(kept: KeptIds): void {
    for (const each of [...this.outflows.values()]) if (!kept.has(each.id)) each.abort('dropped')
  }
}

const createDeadPeerError = (): ConnectionLost =>
  new ConnectionLost('The connection was lost, and the service no longer accepts connections')
