import { releaseWatchIfCrowded } from '../endpoints/handshake-watch.ts'
import { failure } from '../guards/failure.ts'
import { refuseScheduling } from '../guards/thread-scheduling.ts'
import { adopt, pointerOf } from '../handles/handle.ts'
import { globalContext, isGlobalZctx, type Zsocket, zsocketKind } from '../handles/socket-kinds.ts'
import { registerSocket } from '../raw/closing/socket-lingers.ts'
import { openCzmqSocket } from '../raw/closing/worker-cleanup.ts'
import { contextOf, startContext } from '../raw/compat/zctx-state.ts'
import { C } from '../raw/index.ts'
import { inheritMessageLimit } from '../raw/io/context-limit.ts'
import { setSubscriptionDefaults } from '../raw/io/subscriptions.ts'
import { cast, type Pointer } from '../raw/types.ts'
import { type Zctx, zctxKind } from '../zctx/kind.ts'

/**
 * Creates a socket in a context. The caller has checked that the library supports the type. The caller owns
 * the result.
 */
export function createSocket(context: Zctx, type: number): Zsocket {
  const self = cast<'zctx_t'>(pointerOf(zctxKind, context, 'context'))
  refuseScheduling(context, contextOf(self).startup)
  releaseWatchIfCrowded()
  const pointer = isGlobalZctx(self) ? createGlobal(self, type) : C.zsocket_new(self, type)
  if (!pointer) throw failure('zmq_socket')
  registerSocket(pointer, isGlobalZctx(self) ? null : contextOf(self))
  setSubscriptionDefaults(pointer, type)
  return adopt(zsocketKind, pointer, context)
}

/** Creates a socket in the global context through CZMQ, which must know of it to shut down cleanly. */
function createGlobal(context: Pointer, type: number): Pointer | null {
  const socket = startContext(contextOf(context)) ? openCzmqSocket(type) : null
  if (socket) inheritMessageLimit(globalContext(), socket)
  return socket
}
