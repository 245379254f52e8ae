import type { Socket } from 'node:net'
import { pause } from '../common/waiting.ts'
import { getRetryDelay, ROUND_MS } from './connector.ts'
import { isIpv6 } from './curve.ts'
import { resolveEndpoint } from './network-scope.ts'
import { probe } from './probe.ts'

/**
 * Finds out which IP address of an endpoint's host accepts connections, or why none does. libzmq cannot do
 * this, because it tries only one address of a host name.
 *
 * This class replaces `Connector` for ZeroJSON 1.0 peers. They have no HELLO, so `Connector` cannot tell when
 * they are ready.
 */
export class ListenerSearch {
  /** The reason why no listener has been found so far. */
  reason: Error | undefined
  readonly #endpoint: string
  readonly #probes = new Set<Socket>()
  readonly #stopController = new AbortController()

  constructor(endpoint: string) {
    this.#endpoint = endpoint
  }

  /**
   * Resolves to the endpoint for libzmq as soon as an address accepts a connection, or to null after
   * {@link stop}.
   */
  async find(): Promise<string | null> {
    const { signal } = this.#stopController
    for (let failures = 1; !signal.aborted; failures++) {
      const target = await Promise.race([this.#runRound(), pause(ROUND_MS, signal)])
      if (target) return target
      await pause(getRetryDelay(failures), signal)
    }
    return null
  }

  async #runRound(): Promise<string | null> {
    try {
      const targets = await resolveEndpoint(this.#endpoint, 'process')
      if (this.#stopController.signal.aborted) return null
      const target = await Promise.any(targets.map((each) => this.#probe(each)))
      this.reason = undefined
      // Keep the host name if libzmq would pick the same address, which is the first IPv4 one. libzmq then
      // looks the name up again when it reconnects
      return target === targets[0] && !isIpv6(target) ? this.#endpoint : target
    } catch (error) {
      this.reason = (error instanceof AggregateError ? error.errors[0] : error) as Error
      return null
    }
  }

  #probe(target: string): Promise<string> {
    return new Promise((resolve, reject) => {
      const socket = probe(target, (reason) => (reason ? reject(reason) : resolve(target)))
      if (socket) this.#probes.add(socket.once('close', () => this.#probes.delete(socket)))
      else resolve(target)
    })
  }

  stop(): void {
    this.#stopController.abort()
    for (const each of this.#probes) each.destroy()
  }
}
