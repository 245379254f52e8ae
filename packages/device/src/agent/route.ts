import { setTimeout } from 'node:timers/promises'
import { type Context, call, Moved, type Remote, ServiceNotAvailable, ServiceNotFound } from '@czmq/remote'
import { Cancelled, Unreachable } from '../target/errors.ts'
import { PREFIX } from './claims.ts'
import { failureFrom } from './failures.ts'
import { type AgentApi, DEVICES } from './messages.ts'

/** How long an agent is looked for, in ms: when one has died, the next one has the device after its lease, 15 s by default. */
const PATIENCE = 30_000
const PAUSE = 100

/** The way to a device, whichever agent drives it. */
export class Route {
  readonly #context: Context
  readonly #name: string
  #agent: Remote<AgentApi> | null = null

  constructor(context: Context, name: string) {
    this.#context = context
    this.#name = name
  }

  /**
   * Asks the agent that drives the device. If nothing has reached the device, the next agent is asked, and never otherwise.
   *
   * @throws DeviceError, or RangeError if no agent has such a device
   */
  async call<T>(question: (agent: Remote<AgentApi>) => PromiseLike<T>, signal?: AbortSignal): Promise<T> {
    const end = performance.now() + PATIENCE
    let isKnown = false
    for (;;) {
      try {
        if (signal?.aborted) throw new Cancelled('The signal was aborted', { device: this.#name })
        this.#agent ??= await this.#locate()
        // The device limits silence, and heartbeats tell whether the agent is there
        const agent = call(this.#agent, { timeout: Number.POSITIVE_INFINITY, ...(signal && { signal }) })
        return await question(agent)
      } catch (error) {
        if (!isUndelivered(error)) throw failureFrom(error, this.#name)
        this.#agent = null
        if (error instanceof ServiceNotFound && !isKnown) isKnown = await this.#checkKnown()
        if (performance.now() > end) throw this.#nobody(error)
        await setTimeout(PAUSE, undefined, { signal }).catch(() => {})
      }
    }
  }

  #locate(): Promise<Remote<AgentApi>> {
    return this.#context.locate<AgentApi>(DEVICES, { service: PREFIX + this.#name })
  }

  /**
   * Nobody drives the device at present. Is there an agent that could?
   *
   * @throws RangeError if there are agents, and none has it
   */
  async #checkKnown(): Promise<boolean> {
    const agents = await this.#context.lookup(DEVICES).catch(() => [])
    // Agents with the same devices have the same hash of their names
    const groups = new Map(agents.map((each) => [String(each.data?.inventory), each]))
    const answers = [...groups.values()].map(async ({ service }) =>
      (await this.#context.locate<AgentApi>(DEVICES, { service })).has(this.#name),
    )
    const found = await Promise.allSettled(answers)
    if (found.length > 0 && found.every((each) => each.status === 'fulfilled' && !each.value))
      throw new RangeError(`No agent has a device ${JSON.stringify(this.#name)}`)
    return found.some((each) => each.status === 'fulfilled' && each.value)
  }

  #nobody(cause: unknown): Unreachable {
    return new Unreachable(
      `No agent drives ${this.#name}. Check that agents are running, and that they can reach the nameserver.`,
      {
        device: this.#name,
        cause,
      },
    )
  }
}

/** Whether the device has not got anything. */
function isUndelivered(error: unknown): boolean {
  return [Moved, ServiceNotAvailable, ServiceNotFound].some((each) => error instanceof each)
}
