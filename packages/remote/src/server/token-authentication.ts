import { AccessDenied } from '../common/errors.ts'
import { FUNCTION, type Kind, type OptionNames, oneOf, TIME, withFields } from '../common/options.ts'
import { outsideCalls, type User } from '../interface/call-context.ts'
import type { Hook, Invocation } from '../interface/invocation.ts'
import { digest } from '../services/authenticator.ts'
import type { Provider } from './provider.ts'

/** Options for identifying callers by tokens. */
export interface AuthenticationOptions {
  /**
   * Returns the user of a token. For an invalid token, it returns null or throws. {@link TokenAuthenticator}
   * has such a method.
   */
  validate: (token: string) => User | null | PromiseLike<User | null>
  /** Whether interfaces without a setting of their own require a token. Default: `'optional'`. */
  policy?: 'required' | 'optional'
  /**
   * How long a validation is cached, in milliseconds. A revoked token stays valid for this time. Default:
   * 5000.
   */
  cache?: number
}

/** The schema of the option `authentication`. */
export const AUTHENTICATION: Kind = withFields({
  cache: TIME,
  policy: oneOf('required', 'optional'),
  validate: FUNCTION,
} satisfies OptionNames<AuthenticationOptions>)

interface Known {
  readonly user: Promise<User>
  readonly until: number
}

const CACHE = 5000
const MOST_KNOWN = 10_000

/** Returns the hook that validates the token of each call. */
export function authentication(options: AuthenticationOptions, provider: Provider): Hook {
  const tokens = new Tokens(options)
  return (call, next) => {
    const policy = policyOf(call, provider, options)
    const { token } = call.context.caller
    if (policy === 'never' || (token === null && policy === 'optional')) return next()
    if (token === null) throw new AccessDenied('The call needs a token: authenticate first')
    return tokens.userOf(token).then((user) => {
      call.context.identify(user)
      return next()
    })
  }
}

function policyOf(
  call: Invocation,
  provider: Provider,
  { policy = 'optional' }: AuthenticationOptions,
): 'required' | 'optional' | 'never' {
  return (call.interface === null ? undefined : provider.get(call.interface)?.authentication) ?? policy
}

/** A cache of recently validated tokens. */
class Tokens {
  readonly #validate: AuthenticationOptions['validate']
  readonly #cache: number
  readonly #known = new Map<string, Known>()

  constructor({ validate, cache = CACHE }: AuthenticationOptions) {
    this.#validate = validate
    this.#cache = cache
  }

  userOf(token: string): Promise<User> {
    const id = digest(token)
    const known = this.#known.get(id)
    if (known && known.until > performance.now()) return known.user
    const user = this.#ask(token)
    this.#known.delete(id)
    this.#known.set(id, { user, until: performance.now() + this.#cache })
    this.#forgetOldest()
    user.catch(() => this.#known.delete(id))
    return user
  }

  /** Validates a token. Other calls may share the result, so it is not cancelled with the first call. */
  async #ask(token: string): Promise<User> {
    const user = await outsideCalls(async () => this.#validate(token)).catch((cause: unknown) => {
      throw new AccessDenied('The token could not be validated', { cause })
    })
    if (user === null)
      throw new AccessDenied('The token is invalid, expired or revoked. Authenticate again to get a new one')
    return { name: String(user.name), roles: [...user.roles].map(String) }
  }

  #forgetOldest(): void {
    for (const id of this.#known.keys()) {
      if (this.#known.size <= MOST_KNOWN) return
      this.#known.delete(id)
    }
  }
}
