import { AccessDenied } from '../common/errors.ts'
import { Draining } from '../interface/draining.ts'
import type { Send } from '../protocol/messages.ts'
import { Load } from '../session/connection-load.ts'
import type { Host } from '../session/incoming-call.ts'
import { Link } from '../session/link.ts'
import { scopeOf } from '../transport/network-scope.ts'
import type { ChannelOptions } from './channel-options.ts'
import { stubsWith } from './stubs.ts'

/**
 * A client provides no interfaces. It serves only calls of the functions and objects that it has sent by
 * reference.
 */
const HOST: Host = {
  invoke: () => {
    throw new AccessDenied('A client provides no interfaces')
  },
  around: (_, next) => next(),
  hasHooks: () => false,
  traits: () => ({ oneway: false, idempotent: false }),
  maxInFlight: 16_384,
  draining: new Draining(),
  stacks: true,
}
/** The host for peers on other machines. Like a daemon, a client does not reveal paths and code to them. */
const HOST_WITHOUT_STACKS: Host = { ...HOST, stacks: false }

/** Creates the client's end of a session. */
export function clientLink(
  { key, token, introductions, outbox, endpoint, pythonTypes = false }: ChannelOptions,
  send: Send,
): Link {
  const where = scopeOf([endpoint])
  const link = new Link({
    send,
    host: where === 'anywhere' ? HOST_WITHOUT_STACKS : HOST,
    caller: { key: key ?? null, token: null, address: null },
    endpoint,
    stub: stubsWith(outbox),
    token,
    where,
    reach: where,
    introductions,
    largest: -1,
    mostValues: -1,
    mostUnread: -1,
    load: new Load(),
  })
  link.table.pythonTypes.here = pythonTypes
  return link
}
