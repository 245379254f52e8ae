import type { MessagePort } from 'node:worker_threads'
import { CzmqError } from '../../common/errors.ts'
import { SharedMemory } from '../../common/shared-memory.ts'
import { setImmediate } from '../../common/timers.ts'
import { agentFinishers } from '../closing/zap-finish.ts'
import { blockingListeners } from '../io/interruptible.ts'
import { lastErrno } from '../library/errno.ts'
import { enforcingServers } from '../records/zap-servers.ts'
import { hasRoomForWorker } from '../system/headroom.ts'
import { ProgramThread } from '../threads/launch.ts'
import { onWorkerWarning } from '../threads/worker-warnings.ts'
import type { Pointer } from '../types.ts'
import type { AgentCommand, AgentSetup } from './commands.ts'
import { ZapEndpoint } from './endpoint.ts'
import { recordAuthenticator, recordRestrictions, restrictionsByContext } from './restrictions.ts'

/**
 * Starts and controls the agents that reply to libzmq's authentication requests (ZAP, RFC 27). Each context
 * can have one agent. All agents of this thread run in one worker thread, so clients are authenticated even
 * while this thread blocks in C. The worker starts on first use, and never keeps the process alive. Its
 * program is in `src/zap-agent`.
 */

/** The names of an agent's counters, in the order in which they are stored. */
export const COUNTERS = ['accepted', 'later', 'refused', 'failed', 'malformed', 'limited', 'missed'] as const
/**
 * The index of the credit, which is stored after the counters. The credit is the number of decisions that the
 * agent may still report to the program. It is negative while the program does not listen for decisions.
 */
export const CREDIT_INDEX = COUNTERS.length

/** Creates the memory for the counters and the credit, 64 bits each. The credit starts as -1: no listener. */
export function newCounters(): SharedArrayBuffer {
  const memory = new SharedMemory((COUNTERS.length + 1) * BigInt64Array.BYTES_PER_ELEMENT)
  new BigInt64Array(memory)[CREDIT_INDEX] = -1n
  return memory
}

/**
 * A message to the worker: a command, the id of its agent, and the memory for the reply (null if the sender
 * does not wait).
 */
export interface CommandMessage {
  readonly agent: number
  readonly command: AgentCommand
  readonly reply: SharedArrayBuffer | null
}

/** The layout of a reply, as indexes into its Int32Array. */
export const DONE_INDEX = 0
export const ERRNO_INDEX = 1
/** The timeout in milliseconds. The worker needs 50 ms to start, and microseconds for a command. */
const REPLY_TIMEOUT_MS = 20_000
/** The interval in milliseconds between checks that the thread still exists. */
const CHECK_INTERVAL_MS = 20
const TIMED_OUT_MESSAGE = 'ETIMEDOUT: the authentication thread does not respond'
const STALLED_WARNING =
  `The authentication thread has not responded for ${REPLY_TIMEOUT_MS / 1000} s, so new clients must wait. ` +
  'Check whether its key files, its password file or its log are blocked'
const THREAD_ENDED_MESSAGE =
  'EPIPE: the authentication thread has ended; destroy this authenticator and create a new one'

const EPIPE = 32

let agentWorker: AgentWorker | undefined
let lastAgentId = 0

/** Sends commands to the worker thread that runs all agents. */
class AgentWorker {
  /** The number of the last command that has timed out, counted from 1. The worker reads it. */
  readonly #lastOverdue = new BigInt64Array(new SharedMemory(8))
  readonly #thread = new ProgramThread('zap-agent', { workerData: this.#lastOverdue.buffer })
  #sentCount = 0
  #reply: Int32Array<SharedArrayBuffer> = newReply()
  /** The endpoints of agents that are closing in the background, indexed by the memory for their reply. */
  readonly #abandoned = new Map<Int32Array, ZapEndpoint>()
  #hasWarned = false

  constructor() {
    onWorkerWarning(this.#thread.worker, warnOfAuthentication)
    this.#thread.worker.on('error', (error) => this.#onThreadEnd(error))
    this.#thread.worker.on('exit', (code) => this.#onThreadEnd(new Error(`exit code ${code}`)))
  }

  get ended(): boolean {
    return this.#thread.ended
  }

  /** Sends a command and blocks until it is done. Returns errno, or 0 on success. */
  execute(agent: number, command: AgentCommand, transfer: MessagePort[] = []): number {
    const reply = this.#reply
    Atomics.store(reply, DONE_INDEX, 0)
    this.#postMessage({ agent, command, reply: reply.buffer }, transfer)
    for (let waited = 0; waited < REPLY_TIMEOUT_MS; waited += CHECK_INTERVAL_MS) {
      // Read `ended` before the reply, so that a reply written just before the thread ended is not missed
      const last = waited > 0 && this.ended
      if (waitForReply(reply, last ? 0 : CHECK_INTERVAL_MS)) return reply[ERRNO_INDEX] ?? 0
      if (last) throw new CzmqError('EPIPE', THREAD_ENDED_MESSAGE, { errno: EPIPE })
    }
    // A late reply must not be mistaken for the reply to the next command
    this.#reply = newReply()
    Atomics.store(this.#lastOverdue, 0, BigInt(this.#sentCount))
    throw new CzmqError('ETIMEDOUT', TIMED_OUT_MESSAGE)
  }

  /**
   * Like {@link execute}, but warns of a timeout instead of throwing. A stalled thread still executes the
   * command before it reads further requests.
   */
  tryExecute(agent: number, command: AgentCommand): void {
    try {
      if (!this.ended) this.execute(agent, command)
    } catch (cause) {
      // Warn only if the thread is still running. If it has ended, `#onThreadEnd` emits its own warning
      if (!this.ended) warnOfAuthentication(STALLED_WARNING, { cause })
    }
  }

  /** Sends a command and does not wait. */
  post(agent: number, command: AgentCommand): void {
    this.#postMessage({ agent, command, reply: null })
  }

  /** Closes an agent, and later its endpoint, without waiting. */
  abandon(agent: number, endpoint: ZapEndpoint): void {
    const reply = newReply()
    this.#abandoned.set(reply, endpoint)
    this.#postMessage({ agent, command: { do: 'close' }, reply: reply.buffer })
    this.#closeAbandoned()
  }

  #postMessage(order: CommandMessage, transfer: MessagePort[] = []): void {
    this.#thread.worker.postMessage(order, transfer)
    this.#sentCount++
  }

  #closeAbandoned(): void {
    for (const [reply, endpoint] of this.#abandoned) {
      if (Atomics.load(reply, DONE_INDEX) === 0 && !this.ended) continue
      this.#abandoned.delete(reply)
      endpoint.close()
    }
  }

  /**
   * Handles the end of the worker. No client is accepted until there is a new agent, so this emits a warning.
   */
  #onThreadEnd(reason: unknown): void {
    if (this.#hasWarned) return
    this.#hasWarned = true
    if (agentWorker === this) agentWorker = undefined
    this.#closeAbandoned()
    warnOfAuthentication(`The authentication thread has ended: ${String(reason)}`)
  }
}

/** Emits a warning with the code `CZMQ_AUTHENTICATION`. */
export function warnOfAuthentication(message: string, options?: ErrorOptions): void {
  const warning = new Error(message, options)
  process.emitWarning(Object.assign(warning, { name: 'CzmqWarning', code: 'CZMQ_AUTHENTICATION' }))
}

/**
 * Waits up to `milliseconds` for a reply; returns whether it has arrived. A late notification for the
 * previous reply in the same memory can end the wait, so only the stored flag is trusted.
 */
export function waitForReply(reply: Int32Array<SharedArrayBuffer>, milliseconds: number): boolean {
  Atomics.wait(reply, DONE_INDEX, 0, milliseconds)
  return Atomics.load(reply, DONE_INDEX) !== 0
}

function newReply(): Int32Array<SharedArrayBuffer> {
  return new Int32Array(new SharedMemory(8))
}

/** The agent of one context, until it is closed. */
export class ZapAgent {
  readonly #worker: AgentWorker
  readonly #id: number
  readonly #endpoint: ZapEndpoint
  #closed = false

  /** @internal */
  constructor(host: AgentWorker, id: number, endpoint: ZapEndpoint) {
    this.#worker = host
    this.#id = id
    this.#endpoint = endpoint
    recordAuthenticator(endpoint.context)
    agentFinishers.set(endpoint.context, () => host.tryExecute(id, { do: 'finish' }))
  }

  /** The ZeroMQ context. */
  get context(): Pointer {
    return this.#endpoint.context
  }

  get closed(): boolean {
    return this.#closed
  }

  /**
   * Sends a command and blocks until it is done, which takes microseconds.
   *
   * @throws {@link CzmqError} `EPIPE` when its thread has ended, `ETIMEDOUT`.
   */
  execute(command: AgentCommand): void {
    this.#worker.execute(this.#id, command)
    recordRestrictions(this.context, [command])
  }

  /** Like {@link execute}, but does not wait, and may be called after the agent was closed. */
  post(command: AgentCommand): void {
    this.#worker.post(this.#id, command)
  }

  /** Closes the agent and frees its endpoint. Further calls do nothing. */
  close(): void {
    if (this.#closed) return
    this.#closed = true
    restrictionsByContext.delete(this.context)
    agentFinishers.delete(this.context)
    if (!this.#worker.ended) this.#sendClose()
    this.#endpoint.close()
  }

  /** Sends the command `close`. It is not an error if the thread has already ended. */
  #sendClose(): void {
    try {
      this.#worker.execute(this.#id, { do: 'close' })
    } catch (error) {
      if ((error as CzmqError).code !== 'EPIPE') throw error
    }
  }

  /** Like {@link close}, but does not wait. */
  abandon(): void {
    if (this.#closed) return
    this.#closed = true
    restrictionsByContext.delete(this.context)
    agentFinishers.delete(this.context)
    this.#worker.abandon(this.#id, this.#endpoint)
  }
}

/**
 * Opens an agent for a ZeroMQ context, which must outlive the agent. Returns the agent, or errno:
 * `EADDRINUSE` if the context already has an agent.
 *
 * @throws {@link CzmqError} `EPIPE` when its thread ends while it starts, `ETIMEDOUT`.
 */
export function openAgent(
  context: Pointer,
  setup: AgentSetup = { link: null, settings: [] },
): ZapAgent | number {
  if (agentWorker?.ended) agentWorker = undefined
  if (!agentWorker && !hasRoomForWorker()) return lastErrno()

  // Start the thread before opening the endpoint. If starting throws, an endpoint that was already open would
  // keep the context from terminating
  agentWorker ??= new AgentWorker()
  const endpoint = ZapEndpoint.open(context)
  if (typeof endpoint === 'number') return endpoint

  const id = ++lastAgentId
  const errno = sendOpen(agentWorker, id, endpoint, setup)
  if (errno === 0) return new ZapAgent(agentWorker, id, endpoint)
  endpoint.close()
  return errno
}

/**
 * Sends the command `open`. If that throws, the agent is abandoned, so that it does not keep the endpoint.
 */
function sendOpen(
  host: AgentWorker,
  id: number,
  endpoint: ZapEndpoint,
  { link, settings }: AgentSetup,
): number {
  const held = new Set([...enforcingServers.values()].flat())
  const report = (step: 'blocking' | 'started' = 'blocking'): void => {
    blockingListeners.delete(report)
    host.post(id, { do: step })
  }
  if (held.size > 0) blockingListeners.add(report)

  try {
    setImmediate(() => report('started'))
    const command = { do: 'open', lent: endpoint.lent, held, link, settings } as const
    return host.execute(id, command, link ? [link.port] : [])
  } catch (error) {
    host.abandon(id, endpoint)
    throw error
  }
}
