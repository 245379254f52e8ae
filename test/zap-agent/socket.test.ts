import assert from 'node:assert/strict'
import { C, zmq } from '../../src/index.ts'
import { eventsOf } from '../../src/raw/io/socket-state.ts'
import { ZAP_ENDPOINT } from '../../src/raw/zap/address.ts'
import { ZapEndpoint } from '../../src/raw/zap/endpoint.ts'
import { type ReceivedRequest, ZapSocket } from '../../src/zap-agent/socket.ts'

describe('the socket of the authentication thread', () => {
  it('receives a request that arrived before it was opened', async () => {
    const context = C.zmq_ctx_new()
    const endpoint = ZapEndpoint.open(context)
    assert.ok(typeof endpoint !== 'number')
    const client = C.zmq_socket(context, zmq.REQ)
    C.zmq_connect(client, ZAP_ENDPOINT)
    C.zmq_send(client, Buffer.from('early'), 5, 0)
    // This resets the socket's descriptor, which reports each change only once
    assert.ok(eventsOf(endpoint.lent.socket) & zmq.POLLIN)
    let socket: ZapSocket | undefined
    const [request] = await new Promise<readonly ReceivedRequest[]>((resolve) => {
      socket = new ZapSocket(endpoint.lent, resolve)
    })
    socket?.close()
    endpoint.close()
    C.zmq_close(client)
    C.zmq_ctx_term(context)
    assert.equal(String(request?.frames), 'early')
  })
})
