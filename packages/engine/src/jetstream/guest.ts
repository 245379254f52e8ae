// Two ways to learn whether a client's current server admits others without credentials. What such a guest may do is
// not tested, because it could publish tasks even if it gets no replies.

import { connect } from 'node:net'
import type { NatsConnection, Server } from '@nats-io/transport-node'
import type { Client } from './connect.ts'
import { DEFAULTS, type QueueOptions } from './options.ts'

/**
 * Tries to connect without credentials. A server that rejects this logs an error.
 *
 * @throws Error if the server neither admits nor rejects the guest
 */
export async function canLogInAsGuest(client: Client, options: QueueOptions): Promise<boolean> {
  const { nats, transport } = client
  const { name, timeout = DEFAULTS.timeout } = options
  try {
    const guest = await transport.connect({
      ...{ servers: nats.getServer(), name: `@czmq/engine ${name} access test`, timeout, reconnect: false },
      ...getTlsOptions(client, options),
    })
    await guest.close()
    return true
  } catch (error) {
    // A login that has timed out has the same class
    if (error instanceof transport.AuthorizationError && /violation/i.test(error.message)) return false
    throw error
  }
}

/** A cluster announces its servers by address, but their certificates have the name that the client first dialled. */
function getTlsOptions({ nats }: Client, { tls }: QueueOptions): Pick<QueueOptions, 'tls'> {
  const servername = getCurrentServer(nats).tlsName
  const usesTls = tls !== null && (tls || nats.info?.tls_required || nats.info?.tls_available)
  if (servername && usesTls) return { tls: { servername, ...tls } as NonNullable<typeof tls> }
  return tls === undefined ? {} : { tls }
}

/**
 * Reads the greeting of a new connection, without logging in. Only that greeting reveals a `no_auth_user`, and the
 * client replaces it with later ones.
 *
 * @throws Error if no greeting arrives
 */
export async function greetsGuests({ nats }: Client, options: QueueOptions): Promise<boolean> {
  const { hostname, port } = getCurrentServer(nats)
  const socket = connect(port, hostname).setEncoding('utf8')
  socket.setTimeout(options.timeout ?? DEFAULTS.timeout, () => socket.destroy(new Error('timeout')))

  let text = ''
  for await (const piece of socket) {
    text += piece
    const [, greeting] = /^INFO (.*)\r\n/.exec(text) ?? []
    if (greeting !== undefined) return JSON.parse(greeting).auth_required !== true
  }
  throw new Error('no greeting')
}

function getCurrentServer(nats: NatsConnection): Server {
  const server = nats.getServers().find(({ listen }) => listen === nats.getServer())
  if (server === undefined) throw new Error('not connected')
  return server
}
