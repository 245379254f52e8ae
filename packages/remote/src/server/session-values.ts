// The calls of an interface that does not declare sessions can reach any service, a new session, or the one
// session that all users of a gateway share. So they must not depend on what other calls have stored. They may
// use the values of the handshake and of their own user's hooks, because they get those in every session.

import { ConfigurationError } from '../common/errors.ts'
import { type CallContext, currentOrNone } from '../interface/call-context.ts'
import { currentOwner } from '../interface/code-owner.ts'
import { warnOfFailedDelivery } from '../protocol/delivery-warning.ts'
import { isBuiltIn } from '../session/call-target.ts'
import { overrideMethod } from '../session/streams/override-method.ts'
import { hasSessions } from './provided.ts'
import type { Provider } from './provider.ts'

/** Further keys of a session are not checked when they are read. */
const MAX_CHECKED_KEYS = 1000

/** The call in which a hook has changed a value. `user` is undefined unless a validated token names one. */
interface HookWriter {
  readonly token: string | null
  readonly user: string | undefined
}

/** What has last changed a value. `refused` stands for a method that has tried to. */
type Writer = 'method' | 'refused' | HookWriter

const NO_VALUES: ReadonlyMap<string, unknown> = new Map()

const { get, has, set, delete: remove } = Map.prototype

/** Checks the use of a session's values. They stay a plain `Map`, because programs may compare it or send it. */
export function guardSessionValues(values: Map<string, unknown>, provider: Provider): void {
  const guard = new ValueGuard(values, provider)
  const methods = {
    get: (key: string): unknown => get.call(guard.findSource(key), key),
    has: (key: string): boolean => has.call(guard.findSource(key), key),
    set: (key: string, value: unknown) => (guard.admit(key, value) ? set.call(values, key, value) : values),
    delete(key: string): boolean {
      guard.noteRemoval(key)
      return remove.call(values, key)
    },
    // The built-in versions of these two do not call the others
    getOrInsert: (key: string, value: unknown): unknown => methods.getOrInsertComputed(key, () => value),
    getOrInsertComputed(key: string, compute: (key: string) => unknown): unknown {
      if (values.has(key)) return values.get(key)
      const value = compute(key)
      values.set(key, value)
      return value
    },
  }
  for (const [name, method] of Object.entries(methods)) overrideMethod(values, name, method)
}

/** Remembers what has stored each value of one session, and decides which calls may store or read it. */
class ValueGuard {
  readonly #values: Map<string, unknown>
  readonly #provider: Provider
  /** Has no entry for a value that all calls may read. */
  #writers: Map<string, Writer> | undefined

  constructor(values: Map<string, unknown>, provider: Provider) {
    this.#values = values
    this.#provider = provider
  }

  /** Returns whether a value may be stored. It never throws, because in a callback that would end the process. */
  admit(key: string, value: unknown): boolean {
    const context = this.#findCall()
    if (context?.stage === 'before') {
      this.#record(key, identifyHook(context))
      context.hookValues ??= new Map()
      context.hookValues.set(key, value)
      return true
    }

    if (context && this.#isUndeclared(context)) {
      // Without the record, the next call of a batch would run with a default in the place of this value
      this.#record(key, 'refused')
      const error = this.#refuse(context, describeMissingOption(context))
      if (context.isAwaited) context.lateFailure ??= error
      return false
    }

    const provided = this.#provider.get(context?.invokedInterface ?? '')
    if (provided && hasSessions(provided)) this.#record(key, 'method')
    else this.#writers?.delete(key)
    return true
  }

  /** Notes that a hook's value is deleted, which must not affect the running calls of other tokens. */
  noteRemoval(key: string): void {
    const context = this.#findCall()
    if (context?.hookValues?.delete(key) && typeof this.#writers?.get(key) === 'object')
      this.#record(key, identifyHook(context))
  }

  /**
   * Returns the map from which the running call reads a key. If the call must not read a value that is right in
   * this session, it gets the value, and fails later. Throwing in a callback would end the process.
   *
   * @throws {@link ConfigurationError} if a method would otherwise continue with a wrong value.
   */
  findSource(key: string): ReadonlyMap<string, unknown> {
    const writer = this.#writers?.get(key)
    const context = writer && this.#findCall()
    if (!writer || !context || !this.#isUndeclared(context)) return this.#values
    if (typeof writer === 'object') return this.#findHookSource(key, writer, context)
    if (!isMethodCode(context) || context.isOver) return this.#values

    // An `abort` listener runs as the code that aborts, so it may be a hook's. Its call has failed anyway
    if (context.abortReason && writer === 'method') return this.#values
    const error = this.#refuse(context, describeMissingOption(context))
    if (writer === 'refused' && !context.abortReason) throw error
    context.lateFailure ??= error
    return this.#values
  }

  #findHookSource(key: string, writer: HookWriter, context: CallContext): ReadonlyMap<string, unknown> {
    if (writer.token === context.caller.token) return this.#values
    if (context.hookValues?.has(key)) return context.hookValues

    // Another token alone proves nothing: contexts renew tokens, and send them to services that ignore them
    if (writer.user === undefined || writer.user === context.user?.name) return this.#values
    if (context.isOver || !has.call(this.#values, key)) return this.#values

    const error = this.#refuse(context, describeOtherUser(context))
    // A hook before `next()` must not continue, because it would overwrite the other user's value
    if (!context.abortReason && (context.stage === 'before' || isMethodCode(context))) throw error
    context.lateFailure ??= error
    return NO_VALUES
  }

  /** Returns the running call, unless it is another session's, as when it calls a listener of this one. */
  #findCall(): CallContext | undefined {
    const context = currentOrNone()
    return context?.session === this.#values ? context : undefined
  }

  #isUndeclared({ invokedInterface }: CallContext): boolean {
    const provided = this.#provider.get(invokedInterface ?? '')
    if (!provided || provided.sessions !== undefined) return false
    return !hasSessions(provided) && !isBuiltIn({ interface: provided.name })
  }

  #record(key: string, writer: Writer): void {
    this.#writers ??= new Map()
    if (this.#writers.size < MAX_CHECKED_KEYS || this.#writers.has(key)) this.#writers.set(key, writer)
  }

  /** Creates the error for a call. Also warns if no caller waits for that call's outcome. */
  #refuse(context: CallContext, message: string): ConfigurationError {
    const warning = { code: 'CZMQ_REMOTE_NO_SESSIONS', text: 'A call must not use a session value' } as const
    if (!context.isAwaited) warnOfFailedDelivery(this.#provider, warning, message)
    return new ConfigurationError(message)
  }
}

function isMethodCode({ stage }: CallContext): boolean {
  const owner = currentOwner()
  return stage === 'wrapped' ? owner === 'generator' : stage === 'method' && owner !== 'hook'
}

function identifyHook({ caller: { token }, user }: CallContext): HookWriter {
  return { token, user: token === null ? undefined : user?.name }
}

// These messages do not show the key, which may be another user's name or token

function describeMissingOption({ invokedInterface: name }: CallContext): string {
  return `${name} uses session values, but does not declare sessions. Provide it with sessions: true, or with sessions: false if the values are only a cache`
}

function describeOtherUser({ invokedInterface: name }: CallContext): string {
  return `A hook has stored this session value for another user. Put the user's name into the key, or provide ${name} with sessions: false if users may share the value`
}
