// The connection to NATS. Requests are retried while the server is unavailable.

import { setMaxListeners } from 'node:events'
import { readFile } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import type { JetStreamClient, JetStreamManager } from '@nats-io/jetstream'
import type { NatsConnection, NodeConnectionOptions } from '@nats-io/transport-node'
import { DEFAULTS, type QueueOptions } from './options.ts'

/** The delay before a request is retried. */
const RETRY_DELAY_MS = 250
/** How long `close` waits for unsent messages. */
const FLUSH_TIMEOUT_MS = 1000

/** The errors that go away once the server is back, or the cluster has elected a leader. */
const TEMPORARY_ERRORS = new Set(['TimeoutError', 'NoResponders', 'JetStreamNotEnabled', 'Reconnected'])

export class Connection {
  readonly nats: NatsConnection
  readonly client: JetStreamClient
  readonly manager: JetStreamManager
  /** Callbacks that reject the pending requests after a reconnect, because their responses are lost. */
  readonly #pendingRequests = new Set<() => void>()
  readonly #listeners = new Set<() => void>()

  private constructor(nats: NatsConnection, client: JetStreamClient, manager: JetStreamManager) {
    this.nats = nats
    this.client = client
    this.manager = manager
    void this.#watchReconnects()
  }

  /** @throws Error if the NATS packages are missing, no server responds, or JetStream is not enabled */
  static async open(options: QueueOptions): Promise<Connection> {
    const { transport, jetstream } = await loadPackages()
    const { name, creds, replicas: _, ackWait: __, maxBytes: ___, ...rest } = options
    const connectOptions: NodeConnectionOptions = {
      name: `@czmq/engine ${name}`,
      timeout: DEFAULTS.timeout,
      maxReconnectAttempts: -1,
      ...rest,
    }
    if (creds !== undefined)
      connectOptions.authenticator = transport.credsAuthenticator(await readFile(creds))
    const nats = await awaitFirstConnection(transport.connect(connectOptions), connectOptions)
    const server = nats.getServer()
    const timeout = Math.max(options.timeout ?? 0, DEFAULTS.timeout)
    try {
      // Only this first request gets the long timeout. Later requests are retried instead
      await jetstream.jetstreamManager(nats, { timeout })
      const manager = await jetstream.jetstreamManager(nats, { checkAPI: false })
      return new Connection(nats, jetstream.jetstream(nats), manager)
    } catch (cause) {
      await nats.close()
      throw new Error(`The NATS server ${server} ${describeFailure(cause as Error, timeout)}`, { cause })
    }
  }

  /** The maximum payload size in bytes, leaving room for headers. */
  get maxPayloadBytes(): number {
    return (this.nats.info?.max_payload ?? 1_048_576) - 512
  }

  /** Calls the listener after each reconnect. Returns a function that removes it. */
  onReconnect(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /**
   * Makes a request, and retries until a server responds. The request must be idempotent.
   *
   * @throws the signal's reason, or an Error if the connection was closed
   */
  async retry<T>(request: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    for (;;) {
      signal?.throwIfAborted()
      if (this.nats.isClosed()) throw new Error('The connection to NATS is closed')
      try {
        return await this.#attempt(request, signal)
      } catch (error) {
        if (!isTemporary(error)) throw error
        if (!(error instanceof Reconnected))
          await delay(RETRY_DELAY_MS, undefined, { signal }).catch(() => {})
      }
    }
  }

  #attempt<T>(request: () => Promise<T>, signal: AbortSignal | undefined): Promise<T> {
    return new Promise((resolve, reject) => {
      const onReconnect = () => reject(new Reconnected())
      const abort = () => reject(signal?.reason)
      const cleanUp = () => {
        this.#pendingRequests.delete(onReconnect)
        signal?.removeEventListener('abort', abort)
      }
      this.#pendingRequests.add(onReconnect)
      // Many concurrent requests share the signal, so lift its listener limit. The signal is this package's
      // own, never the user's
      if (signal !== undefined) setMaxListeners(0, signal)
      signal?.addEventListener('abort', abort, { once: true })
      request().then(resolve, reject).finally(cleanUp)
    })
  }

  async #watchReconnects(): Promise<void> {
    for await (const { type } of this.nats.status()) {
      if (type !== 'reconnect') continue
      for (const onReconnect of this.#pendingRequests) onReconnect()
      for (const listener of this.#listeners) listener()
    }
  }

  async close(): Promise<void> {
    // Limit the wait, because flush() never settles while the server is unreachable
    const flushed = this.nats.flush().catch(() => {})
    await Promise.race([flushed, delay(FLUSH_TIMEOUT_MS, undefined, { ref: false })])
    await this.nats.close()
  }
}

class Reconnected extends Error {
  override name = 'Reconnected'
}

function isTemporary(error: unknown): boolean {
  const { name, status, cause } = error as Error & { status?: number }
  return (
    TEMPORARY_ERRORS.has(name) ||
    status === 503 ||
    (cause instanceof Error && TEMPORARY_ERRORS.has(cause.name))
  )
}

/** Describes why the first JetStream request failed. */
function describeFailure({ name, message }: Error, timeout: number): string {
  if (name === 'JetStreamNotEnabled')
    return 'has no JetStream for this account. Start it with -js, or enable it in its configuration'
  if (name === 'TimeoutError')
    return `did not respond to a JetStream request within ${timeout} ms. Try again, or raise the option timeout`
  return `could not handle a JetStream request: ${message}`
}

async function loadPackages() {
  try {
    const [transport, jetstream] = await Promise.all([
      import('@nats-io/transport-node'),
      import('@nats-io/jetstream'),
    ])
    return { transport, jetstream }
  } catch (cause) {
    throw new Error(
      'A JetStreamQueue needs the NATS client: npm install @nats-io/transport-node @nats-io/jetstream',
      { cause },
    )
  }
}

/**
 * Adds advice to the error of a failed first connection. Only the first connection has a timeout; reconnects
 * continue indefinitely.
 */
async function awaitFirstConnection(
  connecting: Promise<NatsConnection>,
  { servers = '127.0.0.1:4222' }: NodeConnectionOptions,
): Promise<NatsConnection> {
  try {
    return await connecting
  } catch (cause) {
    const { message } = cause as Error
    throw new Error(
      `Could not connect to NATS at ${[servers].flat().join(', ')}: ${message}. ` +
        'Check that nats-server is running there, and the options servers, user, pass, token, creds and tls',
      { cause },
    )
  }
}
