import { refuseMissingSettings } from '../guards/endpoint-security.ts'
import { failure } from '../guards/failure.ts'
import { adopt, isHandle, onDestroy, pointerOf } from '../handles/handle.ts'
import { HandleField } from '../handles/handle-field.ts'
import { newZauth } from '../raw/compat/zauth.ts'
import { contextOf, findOwningContext } from '../raw/compat/zctx-state.ts'
import type { ZapAgent } from '../raw/zap/agent.ts'
import type { AgentSetting, AgentSetup } from '../raw/zap/commands.ts'
import { type Zctx, zctxKind } from '../zctx/kind.ts'
import { type Zauth, zauthKind } from './kind.ts'

/**
 * Keeps each authenticator alive as long as the handle that owns its ZeroMQ context. If the
 * authenticator were garbage-collected, the context would accept every client, or none.
 */
const authenticatorsByContext = new HandleField<Zauth>()
/**
 * Keeps the authenticators of borrowed ZeroMQ contexts alive. Such a context, for example CZMQ's global
 * context, outlives its handles.
 */
const authenticatorsOfBorrowed = new Set<Zauth>()

/** Starts the authenticator of a context. The caller owns the result. */
export function open(context: Zctx, setup?: AgentSetup): Zauth {
  const owner = pointerOf(zctxKind, context, 'context')
  if (setup) refuseMissingSettings(contextOf(owner).underlying, setup.settings)
  const pointer = newZauth(owner, setup)
  if (!pointer) throw failure('zauth_new')
  const self = adopt(zauthKind, pointer, context)
  keepAlive(self, context)
  return self
}

/**
 * Changes a setting of an authenticator.
 *
 * @throws {@link CzmqError} `ENOTSUP` if the setting would miss the endpoints that it is meant for.
 */
export function configure(agent: ZapAgent, setting: AgentSetting): void {
  refuseMissingSettings(agent.context, [setting])
  agent.execute(setting)
}

function keepAlive(self: Zauth, context: Zctx): void {
  const { shadow, underlying } = contextOf(pointerOf(zctxKind, context))
  if (!shadow) authenticatorsByContext.set(context, self)
  else if (isHandle(zctxKind, context.owner)) keepAlive(self, context.owner)
  else keepUntilDestroyed(self, findOwningContext(underlying)?.agentCleanups)
}

/**
 * Keeps an authenticator alive until it is destroyed.
 *
 * @param cleanups - The hooks that run before the ZeroMQ context is terminated. This function adds a
 *   hook to destroy the authenticator, because its open socket would block the termination.
 */
function keepUntilDestroyed(self: Zauth, cleanups: Set<() => void> | undefined): void {
  const destroy = (): void => self.destroy()
  authenticatorsOfBorrowed.add(self)
  cleanups?.add(destroy)
  onDestroy(self, () => {
    authenticatorsOfBorrowed.delete(self)
    cleanups?.delete(destroy)
  })
}
