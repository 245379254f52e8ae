import { currentOrNone } from '../interface/call-context.ts'
import { AUTHENTICATOR } from '../services/authenticator.ts'
import { NAMESERVER } from '../services/nameserver-api.ts'
import type { CallTarget } from '../session/outgoing-call.ts'

/**
 * The token that is sent with a client's calls. It belongs to the context, so it is also sent with calls of
 * objects by reference.
 */
export class ClientToken {
  readonly #isDelegating: boolean
  /** The client's own token. */
  ownToken: string | undefined

  constructor(delegates: boolean) {
    this.#isDelegating = delegates
  }

  /**
   * Returns the token for a call. Nameservers and authenticators need none. During an incoming call, a client
   * with the option `delegate` forwards the caller's token. It does not fall back to its own token, because a
   * caller without a token could then act as the service.
   */
  tokenFor(target: CallTarget): string | undefined {
    const outer = this.#isDelegating ? currentOrNone() : undefined
    const token = outer ? (outer.caller.token ?? undefined) : this.ownToken
    if (token === undefined || !('interface' in target)) return token
    return target.interface === NAMESERVER || target.interface === AUTHENTICATOR ? undefined : token
  }
}
