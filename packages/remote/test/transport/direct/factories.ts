import assert from 'node:assert/strict'
import { until } from '../../../../../test/helpers/until.ts'
import { Connector } from '../../../src/transport/connector.ts'
import type { ServerSocketOptions } from '../../../src/transport/server-socket.ts'
import { bindServerSocket, transportTo } from '../../../src/transport/sockets.ts'
import type { useFixtures } from '../../helpers/fixtures.ts'

export const TCP = 'tcp://127.0.0.1:*'
export const NO_HEARTBEAT = { interval: 0, timeout: 0 }
export const LIBZMQ_OPTIONS = { linger: 0, sendHighWaterMark: 0, receiveHighWaterMark: 0 }

/** Returns functions that open sockets for a test; `also` closes them afterwards. */
export function createSocketFactories(also: ReturnType<typeof useFixtures>['also']) {
  async function echoServer(address = TCP, options: Partial<ServerSocketOptions> = {}) {
    const defaults = {
      legacyAddress: undefined,
      heartbeat: NO_HEARTBEAT,
      maxMessageSize: -1,
      context: undefined,
    }
    const socket = also(await bindServerSocket({ addresses: [address], ...defaults, ...options }))
    assert.equal(socket.transport, options.context ? 'libzmq' : 'direct')
    void socket.serve((messages) => {
      for (const { frames } of messages) socket.send(frames)
    })
    return socket.addresses[0] ?? ''
  }

  function client(endpoint: string, heartbeat = NO_HEARTBEAT) {
    const events: string[] = []
    const messages: Buffer[][] = []
    const socket = new Connector(
      {
        endpoint,
        key: undefined,
        certificate: undefined,
        context: undefined,
        heartbeat,
        reach: 'process',
      },
      {
        ready: () => events.push('ready'),
        received: (frames) => messages.push(frames),
        lost: () => events.push('lost'),
        failed: () => events.push('failed'),
        refused: () => events.push('refused'),
      },
    )
    also({ close: () => socket.stop() })
    assert.equal(transportTo(endpoint, { key: undefined, context: undefined, heartbeat }), 'direct')
    socket.start()
    return { socket, events, messages, ready: () => until(() => events.includes('ready')) }
  }

  return { echoServer, client }
}
