import { allocate, free } from '../binding/memory.ts'
import { setErrno } from '../library/errno.ts'
import { cast, type Pointer, type Ref, type Variadic } from '../types.ts'
import { openAgent, type ZapAgent } from '../zap/agent.ts'
import type { AgentSetup } from '../zap/commands.ts'
import { type CompatFunction, defineDestructor } from './composition.ts'
import { contextOf, startContext } from './zctx-state.ts'
import { formatString } from './zsocket.ts'

/**
 * The authentication class of CZMQ 2. Each context can have one authenticator, called its agent, which
 * decides which peers may connect to the context's sockets.
 */
export interface ZauthCompatFunctions {
  /**
   * C: `zauth_t *zauth_new(zctx_t *ctx)`. The caller owns the result. Returns NULL if the context already has
   * an agent.
   */
  zauth_new(ctx: Pointer<'zctx_t'>): Pointer<'zauth_t'> | null
  /** C: `void zauth_destroy(zauth_t **self_p)`. */
  zauth_destroy(self_p: Ref<Pointer<'zauth_t'>>): void
  /**
   * C: `void zauth_allow(zauth_t *self, char *address)`. After the first call, only allowed addresses can
   * connect.
   */
  zauth_allow(self: Pointer<'zauth_t'>, address: string): void
  /** C: `void zauth_deny(zauth_t *self, char *address)`. */
  zauth_deny(self: Pointer<'zauth_t'>, address: string): void
  /** C: `void zauth_configure_plain(zauth_t *self, char *domain, char *filename, ...)`. Ignores `domain`. */
  zauth_configure_plain(
    self: Pointer<'zauth_t'>,
    domain: string,
    filename: string,
    ...variadic: Variadic[]
  ): void
  /** C: `void zauth_configure_curve(zauth_t *self, char *domain, char *location, ...)`. Ignores `domain`. */
  zauth_configure_curve(
    self: Pointer<'zauth_t'>,
    domain: string,
    location: string,
    ...variadic: Variadic[]
  ): void
  /** C: `void zauth_set_verbose(zauth_t *self, bool verbose)`. Verbose output is written to CZMQ's log. */
  zauth_set_verbose(self: Pointer<'zauth_t'>, verbose: boolean): void
}

/** The state of a `zauth_t`. */
interface Authentication {
  readonly agent: ZapAgent
  /** Cancels the cleanup that would run when the context is destroyed. */
  readonly cancelCleanup: () => void
}

const EMFILE = 24
const ALL_DOMAINS = '*'
const ALLOW_ANY = '*'
/**
 * The state of each `zauth_t`, by its pointer. The pointer is the address of a small allocation that serves
 * only as a unique id.
 */
const authentications = new Map<Pointer, Authentication>()

/** Returns the agent of a `zauth_t`. */
export function agentOf(self: Pointer): ZapAgent {
  return authenticationOf(self).agent
}

function authenticationOf(self: Pointer): Authentication {
  const found = authentications.get(self)
  if (!found) throw new TypeError('The zauth_t was destroyed, or was not created by this thread')
  return found
}

/**
 * Like `zauth_new`, but `setup` can give the agent initial settings, and a channel on which it reports to the
 * program.
 */
export function newZauth(ctx: Pointer, setup?: AgentSetup): Pointer<'zauth_t'> | null {
  const context = contextOf(ctx)
  const underlying = startContext(context)
  const agent = underlying ? openAgent(underlying, setup) : EMFILE
  if (typeof agent === 'number') {
    setErrno(agent)
    return null
  }
  const self = cast<'zauth_t'>(allocate(16))
  const ending = () => destroyZauth(self)
  context.agentCleanups.add(ending)
  authentications.set(self, { agent, cancelCleanup: () => context.agentCleanups.delete(ending) })
  return self
}

function destroyZauth(self: Pointer): void {
  const { agent } = unregister(self)
  agent.close()
}

/** Destroys a `zauth_t` without waiting, because garbage collection must not block the program. */
export function abandonZauth(self: Pointer): void {
  const { agent } = unregister(self)
  agent.abandon()
}

function unregister(self: Pointer): Authentication {
  const found = authenticationOf(self)
  authentications.delete(self)
  found.cancelCleanup()
  free(self)
  return found
}

export const zauth: Record<keyof ZauthCompatFunctions, CompatFunction> = {
  zauth_new: {
    prototype: 'void * zauth_new(void * ctx)',
    compose: (ctx: Pointer) => newZauth(ctx),
  },
  zauth_destroy: defineDestructor('zauth_destroy', destroyZauth),
  zauth_allow: {
    prototype: 'void zauth_allow(void * self, const char * address)',
    compose: (self: Pointer, address: string) => agentOf(self).execute({ do: 'allow', address }),
  },
  zauth_deny: {
    prototype: 'void zauth_deny(void * self, const char * address)',
    compose: (self: Pointer, address: string) => agentOf(self).execute({ do: 'deny', address }),
  },
  zauth_configure_plain: {
    prototype:
      'void zauth_configure_plain(void * self, const char * null_domain, const char * filename, ...)',
    variadic: 'format',
    compose: (self: Pointer, _domain: string, filename: string, ...args: Variadic[]) => {
      const source = { file: formatString(filename, args), refuseExposed: false }
      agentOf(self).execute({ do: 'plain', domain: ALL_DOMAINS, source })
    },
  },
  zauth_configure_curve: {
    prototype:
      'void zauth_configure_curve(void * self, const char * null_domain, const char * location, ...)',
    variadic: 'format',
    compose: (self: Pointer, _domain: string, location: string, ...args: Variadic[]) => {
      const directory = formatString(location, args)
      const source = directory === ALLOW_ANY ? 'any' : { directory }
      agentOf(self).execute({ do: 'curve', domain: ALL_DOMAINS, source })
    },
  },
  zauth_set_verbose: {
    prototype: 'void zauth_set_verbose(void * self, bool verbose)',
    compose: (self: Pointer, verbose: boolean) => agentOf(self).execute({ do: 'verbose', verbose }),
  },
}
