import { type Zctx, type Zsock, type Zsocket, zmq, zpoller, zsocket, zstr } from '../../src/index.ts'

/** Milliseconds to wait for a client that should be accepted, and for one that should be rejected. */
const DEADLINE_MS = 30_000
const REJECTION_WAIT_MS = 250

/** A PUSH that is bound and a PULL that connects, as the self-tests of CZMQ use them. */
export interface Pair {
  server: Zsocket
  client: Zsocket
}

/** A fresh pair, not yet bound. */
export function pair(context: Zctx): Pair {
  const server = zsocket.new(context, zmq.PUSH)
  const client = zsocket.new(context, zmq.PULL)
  zsocket.setSndtimeo(server, REJECTION_WAIT_MS)
  return { server, client }
}

/**
 * Returns whether a message passes from the server to the client, and destroys both. `expected` selects the
 * timeout.
 */
export function connects(context: Zctx, { server, client }: Pair, expected: boolean): boolean {
  if (expected) zsocket.setSndtimeo(server, DEADLINE_MS)
  const port = zsocket.bind(server, 'tcp://127.0.0.1:*')
  zsocket.connect(client, `tcp://127.0.0.1:${port}`)
  const came = passes(server, client, expected)
  zsocket.destroy(context, client)
  zsocket.destroy(context, server)
  return came
}

/** Returns whether a message passes. A PUSH cannot send until a client has been accepted. */
export function passes(server: Zsocket | Zsock, client: Zsocket | Zsock, expected: boolean): boolean {
  try {
    zstr.send(server, 'Hello, World')
  } catch {
    return false
  }
  const poller = zpoller.new(client)
  const came = zpoller.wait(poller, expected ? DEADLINE_MS : REJECTION_WAIT_MS) === client
  zpoller.destroy(poller)
  return came && zstr.recv(client) === 'Hello, World'
}
