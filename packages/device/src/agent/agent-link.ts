import { AccessDenied, type Context, MethodNotFound, type Remote } from '@czmq/remote'
import { type Caller, createCaller } from '../device/continuity.ts'
import { Queue } from '../device/queue.ts'
import { describeLostState, formatLoss } from '../device/session-state.ts'
import { emitWarning } from '../device/warnings.ts'
import { ConnectionLost } from '../target/errors.ts'
import { findCaller } from './failures.ts'
import { type AgentApi, type AgentResult, readCaller } from './messages.ts'
import { Route } from './route.ts'

/** The first version of agents that restores a caller's state, or reports its loss. */
const CALLER_VERSION = 3

/**
 * Calls a method of the agent. The request is repeated with the next agent if nothing has reached the device.
 */
export type Request<T> = (agent: Remote<AgentApi>, caller: Caller) => PromiseLike<AgentResult<T>>

/** A client's side of one device: the order of its calls, and the state of the session that it relies on. */
export class AgentLink {
  mode: string | null = null
  reached: string | null = null
  readonly #name: string
  readonly #route: Route
  readonly #queue: Queue
  #caller = createCaller()
  /** The time at which the running call was enqueued. */
  #madeAt = 0

  constructor(context: Context, name: string) {
    this.#name = name
    this.#route = new Route(context, name)
    this.#queue = new Queue(name)
  }

  /**
   * Runs a call after the earlier ones have finished. The agent's own queue cannot keep their order, because
   * a call may first open a file, read a secret or look for the agent.
   */
  enqueue<T>(call: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    const madeAt = performance.now()
    return this.#queue.run(() => {
      this.#madeAt = madeAt
      return call()
    }, signal)
  }

  /** Sends a request after checking that the session's state is not lost. Call it from a queued call. */
  send<T>(request: Request<T>, signal?: AbortSignal): Promise<T> {
    return this.sendAfresh(async (agent, caller) => {
      await this.#checkState(agent)
      return request(agent, caller)
    }, signal)
  }

  /** Like {@link send}, for a call that starts afresh if the state is lost. */
  async sendAfresh<T>(request: Request<T>, signal?: AbortSignal): Promise<T> {
    try {
      const answer = await this.#route.call((agent) => request(agent, this.#caller), this.#madeAt, signal)
      this.#caller = readCaller(answer.caller) ?? createCaller()
      this.mode = answer.mode
      this.reached = answer.reached
      for (const each of answer.warnings ?? []) emitWarning(this.#name, each)
      return answer.value
    } catch (error) {
      this.#caller = findCaller(error) ?? this.#caller
      throw error
    }
  }

  /**
   * @throws ConnectionLost once, if the device has moved to an agent that would ignore this client's state
   */
  async #checkState(agent: Remote<AgentApi>): Promise<void> {
    const { state } = this.#caller
    if (state === null) return
    if (!(await isOlderThan(agent, CALLER_VERSION))) return
    this.#caller = createCaller()
    throw new ConnectionLost(formatLoss(this.#name, describeLostState(state)), { device: this.#name })
  }
}

/** Resolves to whether an agent is known to be older than a version. */
async function isOlderThan(agent: Remote<AgentApi>, version: number): Promise<boolean> {
  try {
    return (await fetchVersion(agent)) < version
  } catch (error) {
    // The agent's rules may allow only some methods
    if (error instanceof AccessDenied) return false
    throw error
  }
}

/** Resolves to the version of an agent's interface. */
export async function fetchVersion(agent: Remote<AgentApi>): Promise<number> {
  try {
    return await agent.version()
  } catch (error) {
    if (error instanceof MethodNotFound) return 1
    throw error
  }
}
