import { BadRequest, ConfigurationError, Moved } from '../common/errors.ts'
import { nearest } from '../common/suggestions.ts'
import { isThenable } from '../common/thenable.ts'
import { type CallContext, runAs } from '../interface/call-context.ts'
import { disposeOf } from '../interface/dispose.ts'
import { retire, use } from '../interface/instance-lifetime.ts'
import { checkVersion } from '../interface/interface-version.ts'
import { describeMembers, type Introspection } from '../interface/introspection.ts'
import type { Hook, Invocation } from '../interface/invocation.ts'
import { findMember, invokeMember } from '../interface/invoke.ts'
import { DAEMON } from '../services/about.ts'
import { goesByReference } from '../session/references/by-reference.ts'
import { passOn } from '../session/references/forwarding.ts'
import { ELSEWHERE, type Provided, type ProvideOptions, providedOf } from './provided.ts'

/** The properties of an interface that clients receive before they call it. */
interface Special {
  readonly idempotent: readonly string[]
  readonly session: boolean
}

/**
 * The instances that serve more than one call, by interface. An instance that is still being created is a
 * promise.
 */
export type Instances = Map<string, object>

const NO_TRAITS = { oneway: false, idempotent: false }

/** The interfaces of a daemon. */
export class Provider {
  readonly #interfaces = new Map<string, Provided>()
  readonly #singles: Instances = new Map()
  /** The names of withdrawn interfaces. */
  readonly #withdrawn = new Set<string>()
  readonly #hooks: Hook[] = []
  /** Cached until the interfaces change, because every connecting client receives it. */
  #meta: Record<string, Special> | null = null

  /** The names of all interfaces, except the built-in one that every daemon has. */
  get names(): string[] {
    return [...this.#interfaces.keys()].filter((each) => each !== DAEMON)
  }

  /** The shared instances that the daemon has created. */
  get instances(): object[] {
    return [...this.#singles].filter(([name]) => this.#interfaces.get(name)?.own).map(([, each]) => each)
  }

  /** Adds a hook that wraps every call. The first hook is the outermost. */
  use(hook: Hook): void {
    this.#hooks.push(hook)
  }

  /** Provides an interface. `authenticates` is whether the daemon can validate tokens. */
  provide(name: unknown, target: object, options: ProvideOptions, authenticates: boolean = false): Provided {
    const provided = providedOf(name, target, options)
    if (this.#interfaces.has(provided.name))
      throw new ConfigurationError(`The interface ${provided.name} is provided already`)
    if (provided.authentication === 'required' && !authenticates)
      throw new ConfigurationError(
        `${provided.name} requires authentication: set the option authentication of the daemon`,
      )
    this.#interfaces.set(provided.name, provided)
    this.#meta = null
    this.#withdrawn.delete(provided.name)
    return provided
  }

  /** Returns the name of a provided interface, given its name, class or object. */
  nameOf(target: string | object): string | undefined {
    if (typeof target === 'string') return this.names.find((each) => each === target)
    return this.names.find((each) => this.#interfaces.get(each)?.target === target)
  }

  /** Withdraws an interface; running calls still finish. `sessions` holds the instances of each client. */
  withdraw(name: string, sessions: Iterable<Instances>): void {
    const own = this.#interfaces.get(name)?.own === true
    this.#interfaces.delete(name)
    this.#meta = null
    this.#withdrawn.add(name)
    for (const instances of [this.#singles, ...sessions]) {
      const instance = instances.get(name)
      instances.delete(name)
      if (instance && own) retire(instance)
    }
  }

  traits(name: string, method: string): { oneway: boolean; idempotent: boolean } {
    if (method.startsWith('.')) return { oneway: false, idempotent: true }
    return this.#interfaces.get(name)?.members.get(method) ?? NO_TRAITS
  }

  /**
   * Returns the interface with this name.
   *
   * @throws {@link Moved} if it was withdrawn, so that callers try other instances; {@link BadRequest} if it
   *   never existed.
   */
  find(name: string): Provided {
    const provided = this.#interfaces.get(name)
    if (provided) return provided
    if (this.#withdrawn.has(name)) throw new Moved(`The interface ${name} is not provided here any more`)
    throw this.unsupported(name)
  }

  /** Returns the error that ZeroJSON 1.0 prescribes for an unknown interface. */
  unsupported(name: string): BadRequest {
    const near = nearest(name, this.#interfaces.keys())
    const hint = near === undefined || near === name ? '' : `; did you mean ${near}?`
    return new BadRequest(`Unsupported interface: ${name}${hint}`)
  }

  /** Returns the interface with this name, if it is provided. */
  get(name: string): Provided | undefined {
    return this.#interfaces.get(name)
  }

  get hasHooks(): boolean {
    return this.#hooks.length > 0
  }

  /** Runs the hooks around `next`. */
  around(invocation: Invocation, next: () => unknown): unknown {
    if (this.#hooks.length === 0) return next()
    return this.#hooks.reduceRight<() => unknown>((inner, hook) => () => hook(invocation, inner), next)()
  }

  /** Executes a call on the instance that serves it. */
  invoke(invocation: Invocation, sessionInstances: Instances): unknown {
    const provided = this.find(invocation.interface ?? '')
    const { method, wants, ahead } = invocation
    if (provided.members === ELSEWHERE)
      return passOn(provided.target, method, invocation.args, {
        ahead,
        ...(wants !== undefined && { wants }),
      })
    if (wants !== undefined) checkVersion(provided, wants)
    if (method === 'introspect') return describe(provided)
    const member = findMember(provided.members, method, `interface ${provided.name}`)
    if (provided.mode === 'percall')
      return oneCall(provided, invocation, (instance) =>
        invokeMember(instance, member, method, invocation.args),
      )
    const instances = provided.mode === 'single' ? this.#singles : sessionInstances
    const call = (instance: object): unknown => {
      if (provided.own) use(instance, invocation.context)
      return invokeMember(instance, member, method, invocation.args)
    }
    const instance = instanceOf(provided, instances, invocation.context)
    if (!(instance instanceof Promise)) return call(instance)
    return instance.then((made: object) => {
      invocation.context.checkWanted()
      return call(made)
    })
  }

  /**
   * Returns the metadata for the welcome: which methods are idempotent, and which interfaces have sessions.
   */
  meta(): Record<string, Special> {
    if (this.#meta) return this.#meta
    const all = this.names.map((name): [string, Special] => [name, this.special(name)])
    this.#meta = Object.fromEntries(
      all.filter(([, { idempotent, session }]) => idempotent.length > 0 || session),
    )
    return this.#meta
  }

  /** Returns the metadata of one interface. */
  special(name: string): Special {
    const { members = [], mode } = this.#interfaces.get(name) ?? {}
    const safe = [...members].filter(([, each]) => each.kind === 'method' && each.idempotent)
    return { idempotent: safe.map(([each]) => each), session: mode === 'session' }
  }
}

/** Returns the instance, or a promise of it that concurrent calls share. */
function instanceOf({ name, make }: Provided, instances: Instances, context: CallContext): object {
  const known = instances.get(name)
  if (known) return known
  // The factory sees the first caller, but is not cancelled with that call, because other calls may need the
  // instance
  const made = runAs(context.derived(), make)
  const instance = isThenable(made) ? Promise.resolve<object>(made) : made
  instances.set(name, instance)
  if (instance instanceof Promise) keepWhenMade(name, instance, instances)
  return instance
}

/** Stores an instance once it has been created. If that fails, the next call tries again. */
function keepWhenMade(name: string, making: Promise<object>, instances: Instances): void {
  const isWanted = (): boolean => instances.get(name) === making
  making.then(
    (instance) => isWanted() && instances.set(name, instance),
    () => isWanted() && instances.delete(name),
  )
}

/**
 * Executes a call on a new instance, and disposes of the instance afterwards. If the call returns a
 * reference, such as a stream, the instance lives until that is released.
 */
async function oneCall(
  { make }: Provided,
  { context }: Invocation,
  call: (instance: object) => unknown,
): Promise<unknown> {
  const instance = await make()
  let isNeeded = false
  try {
    context.checkWanted()
    const result = await call(instance)
    isNeeded = goesByReference(result)
    return result
  } finally {
    if (isNeeded) context.afterwards(() => void disposeOf(instance).catch(() => undefined))
    else await disposeOf(instance)
  }
}

/** Returns the result of `introspect` for an interface. */
export async function describe({ name, members, doc, version, data }: Provided): Promise<Introspection> {
  return { ...(await describeMembers(name, members)), version, docstring: doc, data }
}
