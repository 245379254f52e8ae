import { connect, type Socket } from 'node:net'
import { HttpGateway, type HttpGatewayOptions } from '../../src/http.ts'
import { TestBed } from '../../src/testing.ts'
import { LONG_TIMEOUTS } from '../helpers/fixtures.ts'

/** A raw HTTP response. */
export interface RawResponse {
  readonly status: number
  readonly head: string
  readonly body: string
}

/**
 * Sets up a gateway for the object `com.foo.x`, whose methods are idempotent. The gateway is closed after the
 * tests.
 */
export function useGateway(object: Record<string, (...args: never[]) => unknown>): {
  bed: () => TestBed
  start: (options?: Partial<HttpGatewayOptions>) => Promise<HttpGateway>
} {
  let bed: TestBed
  let gateways: HttpGateway[] = []

  before(async () => {
    bed = await TestBed.start({ context: LONG_TIMEOUTS })
    const methods = Object.fromEntries(Object.keys(object).map((each) => [each, { idempotent: true }]))
    bed.daemon.provide('com.foo.x', object, { methods })
    await bed.daemon.registered
  })
  afterEach(async () => {
    await Promise.all(gateways.map((each) => each.close()))
    gateways = []
  })
  after(() => bed.close())

  const start = async (options: Partial<HttpGatewayOptions> = {}): Promise<HttpGateway> => {
    const gateway = await HttpGateway.start({ context: bed.context, grace: 100, ...options })
    gateways.push(gateway)
    return gateway
  }
  return { bed: () => bed, start }
}

/** Opens a raw TCP connection to the gateway. */
export function connectTo({ url }: Pick<HttpGateway, 'url'>): Socket {
  const socket = connect(Number(new URL(url).port), '127.0.0.1')
  socket.on('error', () => undefined)
  return socket
}

/** Sends a single raw request, and reads until the connection closes. */
export async function sendRawRequest(gateway: HttpGateway, ...lines: string[]): Promise<RawResponse> {
  const socket = connectTo(gateway)
  socket.write(`${lines.join('\r\n')}\r\nConnection: close\r\n\r\n`)
  return readResponse(socket)
}

/** Reads a response until the connection closes. */
export async function readResponse(socket: Socket): Promise<RawResponse> {
  let text = ''
  for await (const chunk of socket) text += String(chunk)
  const [head = '', ...body] = text.split('\r\n\r\n')
  return { status: Number(head.split(' ')[1]), head, body: body.join('\r\n\r\n') }
}
