import { endpoint, text } from '../common/arguments.ts'
import { invalidValue } from '../common/errors.ts'
import { ZAP_ENDPOINT } from '../raw/threads/zap-address.ts'

/** What an agent's socket shall be attached to. */
export interface Attachment {
  action: 'bind' | 'connect'
  address: string
}

/**
 * An endpoint that an agent may be told to bind or connect a socket to. At that of authentication any socket but an
 * authenticator's ends the process (`ctx.cpp:809`).
 */
export function agentEndpoint(name: string, value: unknown): string {
  const checked = endpoint(name, value)
  if (checked === ZAP_ENDPOINT) throw invalidValue(name, 'is reserved for authentication')
  if (/^(udp|wss?|vmci|tipc):/i.test(checked)) throw invalidValue(name, 'must be tcp://, ipc:// or inproc://')
  return checked
}

/** A list of endpoints with commas between; `@` binds, `>` connects, and without either the endpoint is bound. */
export function agentEndpoints(name: string, value: unknown): Attachment[] {
  return text(name, value)
    .split(',')
    .map((each) => ({
      action: each.startsWith('>') ? 'connect' : 'bind',
      address: agentEndpoint(name, each.replace(/^[@>]/, '')),
    }))
}
