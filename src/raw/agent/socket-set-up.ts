import * as zmq from '../generated/constants.ts'
import { C } from '../index.ts'
import { withIpv6 } from '../io/ipv6.ts'
import { lastErrno } from '../library/errno.ts'
import { AgentFailure } from '../threads/agent-link.ts'
import type { Pointer } from '../types.ts'

/** The security options of an agent's socket. */
export interface AgentSecurityOptions {
  zapDomain?: string
  plainServer?: boolean
  curveServer?: boolean
  publicKey?: string
  secretKey?: string
  serverKey?: string
}

/** Sets the options that are present. */
export function setOptions(socket: Pointer, options: AgentSecurityOptions): void {
  const { zapDomain, plainServer, curveServer, publicKey, secretKey, serverKey } = options
  const texts = [
    [zmq.ZAP_DOMAIN, zapDomain],
    [zmq.CURVE_PUBLICKEY, publicKey],
    [zmq.CURVE_SECRETKEY, secretKey],
    [zmq.CURVE_SERVERKEY, serverKey],
  ] as const
  if (plainServer) setOption(socket, zmq.PLAIN_SERVER, encodeInt32(1))
  if (curveServer) setOption(socket, zmq.CURVE_SERVER, encodeInt32(1))
  for (const [option, value] of texts) if (value) setOption(socket, option, Buffer.from(value))
}

function encodeInt32(value: number): Uint8Array {
  return new Uint8Array(Int32Array.of(value).buffer)
}

/** Sets one option, or throws an `AgentFailure`. */
export function setOption(socket: Pointer, option: number, value: Uint8Array): void {
  if (C.zmq_setsockopt(socket, option, value, value.length) === -1)
    throw new AgentFailure(lastErrno(), 'zmq_setsockopt')
}

/** Binds a socket and returns its port; 0 for transports without ports. */
export function bindTo(socket: Pointer, address: string): number {
  // The listener copies the linger now. With the default, an unpatched libzmq can wait forever for a peer that
  // disconnects while the socket closes, although the socket is closed with a linger of 0
  setOption(socket, zmq.LINGER, encodeInt32(0))
  const port = withIpv6(socket, address, () => {
    const result = C.zsocket_bind(socket, '%s', address)
    if (result === -1) throw new AgentFailure(lastErrno(), 'zsocket_bind', address)
    return result
  })
  if (!address.startsWith('tcp:')) return 0
  return port || Number(/:(\d+)$/.exec(C.zsock_last_endpoint(socket) ?? '')?.[1] ?? 0)
}

/** Connects a socket, or throws an `AgentFailure`. */
export function connectTo(socket: Pointer, address: string): void {
  withIpv6(socket, address, () => {
    if (C.zmq_connect(socket, address) === -1) throw new AgentFailure(lastErrno(), 'zmq_connect', address)
  })
}
