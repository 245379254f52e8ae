import { SOCKS_PROXY } from '../raw/generated/constants.ts'
import { readBytes } from '../raw/io/socket-option-access.ts'
import type { Pointer } from '../raw/types.ts'

/** The sockets that have a TCP accept filter. libzmq cannot report that option. */
export const filteredSockets: Set<Pointer> = new Set()

const PROBLEMS = {
  bind: 'tcpAcceptFilter does not apply to WebSockets, so it rejects no address. Use a firewall, or tcp://.',
  connect: 'socksProxy does not apply to WebSockets, so this socket connects directly. Use tcp://.',
}
type Action = keyof typeof PROBLEMS

const reportedActions = new Set<Action>()

/**
 * Returns a warning if the address is a WebSocket endpoint, and the socket has an option that libzmq applies
 * only to `tcp://`; otherwise null. Each thread gets each warning at most once.
 */
export function takeTcpOnlyWarning(socket: Pointer, action: Action, address: string): Error | null {
  if (!/^wss?:/.test(address) || reportedActions.has(action)) return null
  const isSet =
    action === 'bind' ? filteredSockets.has(socket) : (readBytes(socket, SOCKS_PROXY)?.length ?? 0) > 1
  if (!isSet) return null
  reportedActions.add(action)
  const message = `${address}: ${PROBLEMS[action]}`
  return Object.assign(new Error(message), { name: 'CzmqWarning', code: 'CZMQ_TCP_ONLY' })
}
