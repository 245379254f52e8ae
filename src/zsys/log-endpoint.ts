import { boundedText, endpoint } from '../common/arguments.ts'
import { invalidValue } from '../common/errors.ts'
import { failure } from '../guards/failure.ts'
import { closeContext, closeSocket, openContext, openSocket } from '../raw/closing/worker-cleanup.ts'
import { IO_THREADS, IPV6, LINGER, PUB } from '../raw/generated/constants.ts'
import { C } from '../raw/index.ts'
import { hasRoomForContext } from '../raw/system/headroom.ts'
import type { Pointer } from '../raw/types.ts'
import { ZAP_ENDPOINT } from '../raw/zap/address.ts'
import { init } from './system.ts'

/** CZMQ copies an endpoint into a 256-byte buffer, together with its `@` or `>` and a NUL. */
const MAX_ENDPOINT_BYTES = 254

/** Checks that `zsys_set_logsender` can use an endpoint right now. Returns it with the prefix `@` or `>`. */
export function checkLogEndpoint(value: unknown): string {
  const given = boundedText('endpoint', value, MAX_ENDPOINT_BYTES)
  const prefix = given.startsWith('>') ? '>' : '@'
  const address = endpoint('endpoint', given.replace(/^[@>]/, ''))
  if (/[,*!]/.test(address)) throw invalidValue('endpoint', 'must be one address with its own port')
  // libzmq aborts if a PUB socket is bound to the ZAP endpoint
  if (address === ZAP_ENDPOINT)
    throw invalidValue('endpoint', `must not be ${ZAP_ENDPOINT}, which is for authentication`)
  const attach = prefix === '>' ? 'zmq_connect' : 'zmq_bind'
  // Two contexts are needed: CZMQ's global one, and a temporary one for the probe
  if (!hasRoomForContext(2)) throw failure('zsys_set_logsender')
  if (address.startsWith('inproc:')) probeInproc(attach, address)
  else probeInTemporaryContext(attach, address)
  return prefix + address
}

type AttachFunction = 'zmq_bind' | 'zmq_connect'

/**
 * Probes an `inproc://` endpoint in CZMQ's global context, where the name must be free. Unbinding releases it
 * immediately.
 */
function probeInproc(attach: AttachFunction, address: string): void {
  const socket = openPublisher(init())
  const failed = C[attach](socket, address) === -1 && failure(attach, { address })
  if (attach === 'zmq_bind' && !failed) C.zmq_unbind(socket, address)
  closeSocket(socket)
  if (failed) throw failed
}

/**
 * Probes any other endpoint in a temporary context, whose termination guarantees that the address is
 * released.
 */
function probeInTemporaryContext(attach: AttachFunction, address: string): void {
  closeSocket(openPublisher(init()))
  const context = openContext(0)
  // If CZMQ's context has no I/O thread, it cannot use these transports. Give the temporary context none
  // either, so that the probe fails in the same way
  if (context) C.zmq_ctx_set(context, IO_THREADS, Math.min(1, C.zmq_ctx_get(init(), IO_THREADS)))
  const socket = openPublisher(context)
  const failed = C[attach](socket, address) === -1 && failure(attach, { address })
  closeSocket(socket)
  if (context) closeContext(context)
  if (failed) throw failed
}

function openPublisher(context: Pointer | null): Pointer {
  const socket = context && openSocket(context, PUB, 0)
  if (!socket) throw failure('zmq_socket')
  setInteger(socket, LINGER, 0)
  setInteger(socket, IPV6, C.zsys_ipv6())
  return socket
}

function setInteger(socket: Pointer, option: number, value: number): void {
  C.zmq_setsockopt(socket, option, new Uint8Array(Int32Array.of(value).buffer), 4)
}
