// Loads the NATS client, makes the first connection, and explains why that has failed.

import type { JetStreamManager } from '@nats-io/jetstream'
import type { NatsConnection, NodeConnectionOptions } from '@nats-io/transport-node'
import { followCredentials } from './credentials.ts'
import { checkKeyPaths, DEFAULTS, type QueueOptions } from './options.ts'

export type Transport = typeof import('@nats-io/transport-node')

/** A connected NATS client, and the package that has created it. */
export interface Client {
  readonly nats: NatsConnection
  readonly manager: JetStreamManager
  readonly transport: Transport
}

/**
 * Connects to NATS, and checks that JetStream is available.
 *
 * @throws Error if the NATS packages are missing, no server responds, or JetStream is not enabled
 */
export async function connect(options: QueueOptions): Promise<Client> {
  checkKeyPaths(options)
  const { transport, jetstream } = await loadPackages()

  const { name, creds, replicas: _, ackWait: __, maxBytes: ___, ...rest } = options
  const connectOptions: NodeConnectionOptions = {
    name: `@czmq/engine ${name}`,
    timeout: DEFAULTS.timeout,
    maxReconnectAttempts: -1,
    ...rest,
  }
  if (creds !== undefined)
    connectOptions.authenticator = await followCredentials(creds, transport.credsAuthenticator)

  const nats = await awaitFirstConnection(transport.connect(connectOptions), connectOptions)
  const server = nats.getServer()
  const timeout = Math.max(options.timeout ?? 0, DEFAULTS.timeout)
  try {
    // Only this first request gets the long timeout. Later requests are retried instead
    await jetstream.jetstreamManager(nats, { timeout })
    const manager = await jetstream.jetstreamManager(nats, { checkAPI: false })
    return { nats, manager, transport }
  } catch (cause) {
    await nats.close()
    throw new Error(`The NATS server ${server} ${describeFailure(cause as Error, timeout)}`, { cause })
  }
}

/** Describes why the first JetStream request failed. */
function describeFailure({ name, message, cause }: Error, timeout: number): string {
  // If the two NATS packages have different versions of nats-core, the client does not translate this error
  if (name === 'JetStreamNotEnabled' || (cause instanceof Error && cause.name === 'NoResponders'))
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
