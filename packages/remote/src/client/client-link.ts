import { AccessDenied } from '../common/errors.ts'
import { DrainState } from '../interface/draining.ts'
import type { Send } from '../protocol/messages.ts'
import { ConnectionLoad } from '../session/connection-load.ts'
import type { CallHost } from '../session/incoming-call.ts'
import { Link } from '../session/link.ts'
import { scopeOf } from '../transport/network-scope.ts'
import type { ChannelOptions } from './channel-options.ts'
import { createClientStubFactory } from './stubs.ts'

/**
 * A client provides no interfaces. It serves only calls of the functions and objects that it has sent by
 * reference.
 */
const CLIENT_HOST: CallHost = {
  invokeInterface: () => {
    throw new AccessDenied('A client provides no interfaces')
  },
  runHooks: (_, next) => next(),
  hasHooks: () => false,
  getTraits: () => ({ oneway: false, idempotent: false }),
  maxInFlight: 16_384,
  draining: new DrainState(),
  stacks: true,
}
/**
 * Like {@link CLIENT_HOST}, for peers on other machines. It sends errors without stacks, which would reveal
 * paths and code.
 */
const HOST_WITHOUT_STACKS: CallHost = { ...CLIENT_HOST, stacks: false }

/** Creates the client's end of a session. */
export function createClientLink(
  { key, token, introductions, outbox, endpoint, timeout, pythonTypes = false }: ChannelOptions,
  send: Send,
): Link {
  const scope = scopeOf([endpoint])
  const link = new Link({
    send,
    host: scope === 'anywhere' ? HOST_WITHOUT_STACKS : CLIENT_HOST,
    caller: { key: key ?? null, token: null, address: null },
    endpoint,
    stub: createClientStubFactory(outbox, timeout),
    onOnewayUpload: (delivery) => outbox.addUpload(delivery),
    token,
    peerScope: scope,
    reach: scope,
    introductions,
    maxAttachmentBytes: -1,
    maxJsonBytes: -1,
    maxUnreadBytes: -1,
    load: new ConnectionLoad(),
  })
  link.table.pythonTypes.here = pythonTypes
  return link
}
