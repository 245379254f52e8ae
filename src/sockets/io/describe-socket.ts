import { attachments } from '../../raw/records/endpoints.ts'
import type { Core } from './core.ts'

const MAX_NAMED_ENDPOINTS = 3

/** Names an open socket in a message by its class and endpoints, as in `Pull (bound to tcp://127.0.0.1:5555)`. */
export function describeSocket({ name, pointer }: Core): string {
  const endpoints = [...(attachments.get(pointer)?.endpoints.values() ?? [])]
  if (endpoints.length === 0) return `${name} (without an endpoint)`

  const parts = endpoints
    .slice(0, MAX_NAMED_ENDPOINTS)
    .map(({ action, address }) => `${action === 'bind' ? 'bound to' : 'connecting to'} ${address}`)
  if (endpoints.length > parts.length) parts.push(`and ${endpoints.length - parts.length} more`)
  return `${name} (${parts.join(', ')})`
}
