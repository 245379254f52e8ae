import { failure } from '../guards/failure.ts'
import { adopt, onDestroy, pointerOf } from '../handles/handle.ts'
import { globalZctx } from '../handles/socket-kinds.ts'
import { newZauth } from '../raw/compat/zauth.ts'
import type { AgentSetup } from '../raw/threads/zap-commands.ts'
import { type Zctx, zctxKind } from '../zctx/kind.ts'
import { type Zauth, zauthKind } from './kind.ts'

/**
 * Keeps each authenticator alive as long as its context, because a context without one accepts every client.
 * The authenticator of CZMQ's global context lives as long as the process.
 */
const authenticatorsByContext = new WeakMap<Zctx, Zauth>()
const globalAuthenticators = new Set<Zauth>()

/** Starts the authenticator of a context. The caller owns the result. */
export function open(context: Zctx, setup?: AgentSetup): Zauth {
  const owner = pointerOf(zctxKind, context, 'context')
  const pointer = newZauth(owner, setup)
  if (!pointer) throw failure('zauth_new')
  const self = adopt(zauthKind, pointer, context)
  if (owner === globalZctx()) keepUntilDestroyed(self)
  else authenticatorsByContext.set(context, self)
  return self
}

function keepUntilDestroyed(self: Zauth): void {
  globalAuthenticators.add(self)
  onDestroy(self, () => globalAuthenticators.delete(self))
}
