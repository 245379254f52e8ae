import type { Activity } from '../common/closers.ts'
import { BadRequest, Busy, Moved } from '../common/errors.ts'
import { NumberedTable } from '../common/numbered-table.ts'
import { isThenable } from '../common/thenable.ts'
import { CallContext, type Caller, runAs } from '../interface/call-context.ts'
import { AUTH } from '../interface/call-extensions.ts'
import type { Store } from '../interface/session-store.ts'
import { traceIn } from '../interface/trace-context.ts'
import { Decoder } from '../protocol/decoder.ts'
import type { Delay, Header, Packet, Send } from '../protocol/messages.ts'
import { makeBatch } from './batch.ts'
import type { Load } from './connection-load.ts'
import { EarlierWork } from './earlier-work.ts'
import type { Host, Task, Traits } from './incoming-call.ts'
import { Invoker, type InvokerOptions } from './invoker.ts'
import { refusalAfter } from './overload.ts'
import type { ReferenceTable } from './references/reference-table.ts'
import { hasMethods, Responses } from './responses.ts'
import type { SendWindow } from './send-window.ts'

interface Running {
  readonly id: number
  readonly context: CallContext
  readonly result: Promise<unknown>
}

/** The parts of a link that {@link RunningCalls} uses. */
interface RunningOptions {
  host: Host
  send: Send
  table: ReferenceTable
  caller: Caller
  store: Store
  /** Tracks the data that the caller has not read yet. */
  window: SendWindow
  /** The load of the connection, which other callers may share. */
  load: Load
  scopeOf: InvokerOptions['scopeOf']
}

/**
 * Accepts, runs and replies to the peer's calls. A synchronous method gets its reply in the same event loop
 * iteration. Promises are created only if the method returns one.
 */
export class RunningCalls {
  readonly #host: Host
  readonly #table: ReferenceTable
  readonly #caller: Caller
  readonly #store: Store
  readonly #window: SendWindow
  #load: Load
  /** The number of consecutive refusals while the send window is full. */
  #refused = 0
  readonly #running = new NumberedTable<Running>()
  /** The id of the last running one-way call. These ids count down from -1. */
  #lastCast = 0
  /** The highest call id received, even if that call was refused. */
  #latest = 0
  /** Undefined until the daemon drains. */
  #earlier: EarlierWork | undefined
  readonly #responses: Responses
  readonly #invoker: Invoker

  constructor({ host, send, table, caller, store, window, load, scopeOf }: RunningOptions) {
    this.#host = host
    this.#table = table
    this.#caller = caller
    this.#store = store
    this.#window = window
    this.#load = load
    this.#responses = new Responses({ host, send, table, window })
    this.#invoker = new Invoker({
      host,
      table,
      scopeOf,
      resultOf: (id) => this.#result(id),
      cast: (header, attachments) => this.#cast(header, attachments),
    })
  }

  get size(): number {
    return this.#running.size
  }

  /** The running calls. */
  get activities(): Activity[] {
    return this.#running.items().map(({ context, result }) => ({
      correlationId: context.correlationId,
      over: result,
    }))
  }

  get latest(): number {
    return this.#latest
  }

  /** Moves the running calls to the load of the caller's new connection. */
  moveTo(load: Load): void {
    this.#load.running -= this.size
    load.running += this.size
    this.#load = load
  }

  /** Records which calls and streams are running when the daemon begins to drain. */
  drain(): void {
    this.#earlier ??= new EarlierWork({
      running: () => this.#running.items(),
      streams: this.#table.outflows,
      lastCall: this.#latest,
      lastCast: this.#lastCast,
      closing: this.#host.draining.closing,
    })
  }

  /**
   * Resolves when no call is running. If `isRead` returns true, it also waits until their streams have been
   * read.
   */
  async settled(isRead: () => boolean): Promise<void> {
    do {
      await Promise.allSettled(this.#running.items().map((each) => each.result))
      if (this.#running.size === 0 && isRead()) await this.#table.read()
    } while (this.#running.size > 0)
  }

  /** Handles the acknowledgement in a header, if there is one. */
  acknowledge({ ack, except }: Header): void {
    if (typeof ack === 'number') this.#responses.acknowledge(ack, Array.isArray(except) ? except : [])
  }

  /** Handles a CALL, CAST or BATCH. */
  receive({ command, header, attachments }: Packet, delay?: Delay): void {
    const { id } = header
    this.acknowledge(header)
    if (command === 'CAST') {
      this.#cast(header, attachments)
      return
    }
    if (!isId(id)) throw new BadRequest('The call has no id')
    this.#latest = Math.max(this.#latest, id)
    const isRunning = this.#running.get(id) !== undefined
    if (header.again === true ? this.#responses.again(id, isRunning) : isRunning) return
    // Earlier versions send one-way calls with a time to live
    const late = header.oneway === true ? undefined : delay && refusalAfter(delay, header.ttl)
    const refusal = late ?? this.#refusal(header)
    if (refusal) {
      // Callers of a daemon that shuts down use other instances, so this is not a failure
      if (!(refusal instanceof Moved)) this.#host.refused?.(header, refusal, delay?.waited ?? 0)
      if (this.#isUnheard()) return
      this.decline(header)
      if (late) this.#responses.refuse(id, late)
      else this.#responses.fail(id, refusal)
      return
    }
    const context = this.#context(header, attachments, delay?.waited)
    this.#start(id, { header, attachments, context, isRead: false }, command === 'BATCH')
  }

  /** Releases the references in the arguments of a call that is not executed. */
  decline({ args, calls }: Header): void {
    this.#table.decline([args, calls])
  }

  #refusal(header: Header): Error | null {
    if (this.#host.draining.begun && !this.#isFollowUp(header))
      return new Moved('The daemon is shutting down')
    return this.#load.running < this.#host.maxInFlight ? null : this.#busy()
  }

  #busy(): Busy {
    return new Busy(`More than ${this.#host.maxInFlight} calls are in flight`, { retry: RETRY })
  }

  /**
   * Whether a call is accepted although the daemon is draining, because it may belong to an earlier call, and
   * no successor has its target. That applies to a call on a pending result, and to a call of an object while
   * a call or stream from before the shutdown is running.
   */
  #isFollowUp({ on, object, extensions }: Header): boolean {
    if (on !== undefined) return true
    const { trace } = (extensions ?? {}) as Header
    return object !== undefined && this.#earlier?.mayInclude(trace) === true
  }

  /**
   * Counts a refusal, and returns whether to omit it. A caller that reads nothing must not cause unlimited
   * refusals.
   */
  #isUnheard(): boolean {
    this.#refused = this.#window.isFull ? this.#refused + 1 : 0
    return this.#refused > MOST_REFUSED
  }

  #context({ id: given, ttl, extensions }: Header, attachments: Buffer[], waited: number = 0): CallContext {
    const id = isId(given) ? given : undefined
    const timeLeft = typeof ttl === 'number' ? ttl - waited : undefined
    const [caller, store, { draining }] = [this.#caller, this.#store, this.#host]
    if (extensions === undefined) return new CallContext({ id, caller, store, draining, timeLeft })
    const along = (extensions ?? {}) as Header
    const { annotations, trace, [AUTH]: token } = along
    const decoder = new Decoder(attachments, this.#table)
    return new CallContext({
      id,
      caller: typeof token === 'string' ? { ...caller, token } : caller,
      store,
      draining,
      timeLeft,
      correlationId: typeof trace === 'string' ? trace : undefined,
      annotations:
        annotations === undefined ? undefined : (decoder.decode(annotations) as Record<string, unknown>),
      trace: traceIn(along),
    })
  }

  #cast(header: Header, attachments: Buffer[]): void {
    // Run it even while the daemon drains, because the caller would not learn of a refusal
    if (this.#load.running >= this.#host.maxInFlight) {
      const refusal = this.#busy()
      this.#host.refused?.(header, refusal, 0)
      this.#invoker.warnOfDroppedCast(refusal)
      this.decline(header)
      return
    }
    const context = this.#context({ id: header.id, extensions: header.extensions }, attachments)
    markOneway(context)
    const task: Task = { header, attachments, context, isRead: false }
    try {
      const result = runAs(context, () => this.#invoker.make(task))
      if (isThenable(result)) {
        const failed = (error: unknown): void => this.#invoker.notMade(task, error)
        this.#runs(--this.#lastCast, context, Promise.resolve(result), nothing, failed)
        return
      }
    } catch (error) {
      this.#invoker.notMade(task, error)
    }
    context.end()
  }

  #runs(
    id: number,
    context: CallContext,
    result: Promise<unknown>,
    resolved: (value: unknown) => void,
    rejected: (error: unknown) => void,
  ): void {
    this.#running.set({ id, context, result })
    this.#load.running++
    result.then(resolved, rejected).finally(() => {
      this.#running.delete(id)
      this.#load.running--
      context.end()
    })
  }

  #start(id: number, task: Task, isBatch: boolean): void {
    const { interface: name, method } = task.header
    const batch = task.header.oneway === true ? ONEWAY_BATCH : BATCH
    const traits = isBatch ? batch : this.#host.traits(String(name), String(method))
    if (traits.oneway && !this.#responses.accept(id)) {
      this.#invoker.notMade(task)
      return
    }
    if (traits.oneway) markOneway(task.context)
    runAs(task.context, () => this.#carryOut(id, task, isBatch, traits))
  }

  /**
   * Executes a call and sends its reply. A synchronous result is sent immediately, because a promise would
   * only cost time.
   */
  #carryOut(id: number, task: Task, isBatch: boolean, traits: Traits): void {
    try {
      // A one-way call has no result, so it need not wait for the send window
      const isHeld = !traits.oneway && this.#window.isAwaited
      const result = isHeld ? this.#whenRead(task, isBatch) : this.#make(task, isBatch)
      if (isThenable(result)) {
        this.#answerLater(id, task, Promise.resolve(result), traits)
        return
      }
      this.#answer(id, result, task.context, traits)
    } catch (error) {
      if (!isBatch) this.#invoker.notMade(task, error)
      if (!traits.oneway) this.#responses.fail(id, error, !traits.idempotent, task.context)
    }
    task.context.end()
  }

  #make(task: Task, isBatch: boolean): unknown {
    return isBatch ? makeBatch(task, this.#invoker) : this.#invoker.make(task)
  }

  /** Executes a call once the send window has room, if its caller is still waiting then. */
  #whenRead(task: Task, isBatch: boolean): Promise<unknown> {
    const { context } = task
    return new Promise((resolve, reject) => {
      const make = async (): Promise<unknown> => {
        context.checkWanted()
        return this.#make(task, isBatch)
      }
      const begin = (): void => resolve(runAs(context, make))
      if (!this.#window.wait(begin))
        reject(new Busy('Too much data is waiting for the caller to read it', { retry: RETRY }))
    })
  }

  #answerLater(id: number, task: Task, result: Promise<unknown>, traits: Traits): void {
    const { context } = task
    const resolved = (value: unknown): void => {
      this.#reportTimeout(id, context, traits)
      this.#answer(id, value, context, traits)
    }
    this.#runs(id, context, result, resolved, (error) => {
      this.#invoker.notMade(task, error)
      this.#reportTimeout(id, context, traits)
      if (!traits.oneway) this.#responses.fail(id, error, !traits.idempotent, context)
    })
  }

  /**
   * Reports a timeout before the method's own outcome. The caller's timer may fire slightly later than ours,
   * and the caller must not mistake the outcome of an aborted method for a complete one. It ignores the reply
   * that follows, like any late reply.
   */
  #reportTimeout(id: number, { timeout }: CallContext, { oneway }: Traits): void {
    if (timeout && !oneway) this.#responses.fail(id, timeout)
  }

  #answer(id: number, value: unknown, context: CallContext, { oneway, idempotent }: Traits): void {
    if (!oneway) this.#responses.succeed(id, value, !idempotent, context)
  }

  /** Resolves to the object that another call has returned, or will return. */
  async #result(id: unknown): Promise<object> {
    const running = this.#running.get(id as number)
    const value: unknown = running ? await running.result : this.#responses.object(id as number)
    if (value === undefined && !running) throw new Moved('The call refers to a result that is not available')
    if (typeof value === 'object' && value !== null && hasMethods(value)) return value
    throw new BadRequest('The call refers to a result that has no remote methods')
  }

  /** Creates a context for a stream that is sent outside any call. */
  contextOf(): CallContext {
    return this.#context({}, [])
  }

  cancel(id: unknown): void {
    this.#running.get(id as number)?.context.abort()
  }

  /** Aborts all calls, because the connection will not be restored. */
  end(): void {
    for (const { context } of this.#running.items()) context.abort()
  }
}

const MOST_REFUSED = 10_000
/** The retry delay that is suggested to a caller whose call was refused. */
const RETRY = 100
const BATCH: Traits = { oneway: false, idempotent: false }
const ONEWAY_BATCH: Traits = { oneway: true, idempotent: false }
const nothing = (): void => undefined

function markOneway(context: CallContext): void {
  context.isOneway = true
  context.answered()
}

function isId(id: unknown): id is number {
  return typeof id === 'number' && Number.isSafeInteger(id) && id > 0
}
