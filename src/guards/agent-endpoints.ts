import { endpoint, text } from '../common/arguments.ts'
import { invalidValue } from '../common/errors.ts'
import { ZAP_ENDPOINT } from '../raw/zap/address.ts'

/**
 * An address to which a socket of an agent binds or connects. An agent is the worker thread behind `zproxy`
 * or `zgossip`.
 */
export interface Attachment {
  action: 'bind' | 'connect'
  address: string
}

/**
 * Validates an endpoint for an agent's socket. The ZAP endpoint is rejected, because libzmq aborts if any
 * socket but an authenticator uses it (`ctx.cpp:809`).
 */
export function checkAgentEndpoint(name: string, value: unknown): string {
  const checked = endpoint(name, value)
  if (checked === ZAP_ENDPOINT) throw invalidValue(name, 'is reserved for authentication')
  if (/^(udp|wss?|vmci|tipc):/i.test(checked)) throw invalidValue(name, 'must be tcp://, ipc:// or inproc://')
  return checked
}

/** Parses a comma-separated list of endpoints. The prefix `>` means connect; `@` or no prefix means bind. */
export function parseAgentEndpoints(name: string, value: unknown): Attachment[] {
  return text(name, value)
    .split(',')
    .map((each) => ({
      action: each.startsWith('>') ? 'connect' : 'bind',
      address: checkAgentEndpoint(name, each.replace(/^[@>]/, '')),
    }))
}
