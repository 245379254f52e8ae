// Gives `curveServer` and `curveClient` one view of the socket classes and of the namespaces' sockets.

import { CzmqError, invalidType, invalidValue } from '../../common/errors.ts'
import { isHandle, pointerOf, socketOf } from '../../handles/handle.ts'
import { isGlobalZctx, type Zsock, type Zsocket, zsocketKind, zsockKind } from '../../handles/socket-kinds.ts'
import { CURVE_SERVER, MECHANISM } from '../../raw/generated/constants.ts'
import { C } from '../../raw/index.ts'
import { readInteger } from '../../raw/io/socket-option-access.ts'
import type { Pointer } from '../../raw/types.ts'
import { internals, isSocket, type Socket } from '../../sockets/base/socket.ts'
import { type Context, contextAround } from '../../sockets/context/index.ts'
import { closedError } from '../../sockets/io/waiting.ts'
import { global } from '../../zctx/index.ts'
import { type Zctx, zctxKind } from '../../zctx/kind.ts'

/** An open socket that has never been bound or connected. */
export interface UnusedSocket {
  readonly handle: Zsocket | Zsock
  readonly pointer: Pointer
}

const MESH_ADVICE =
  '. For a CURVE server that also connects to other servers, see "A mesh of routers" in docs/guide/security.md'

/** Checks that a socket is still unused, so that none of its traffic has been unencrypted. */
export function requireUnusedSocket(socket: unknown, role: 'server' | 'client'): UnusedSocket {
  const { handle, pointer } = requireOpenSocket(socket)
  if (C.zmq_has('curve') !== 1)
    throw new CzmqError('ENOTSUP', 'ENOTSUP: the loaded libzmq was built without CURVE')

  const advice = role === 'client' && readInteger(pointer, CURVE_SERVER) === 1 ? MESH_ADVICE : ''
  if (C.zsock_last_endpoint(pointer)) {
    const message = `EBUSY: CURVE must be set up before the socket is bound or connected${advice}`
    throw new CzmqError('EBUSY', message, { errno: 16 })
  }
  if (readInteger(pointer, MECHANISM) !== 0)
    throw invalidValue('socket', `already uses a security mechanism${advice}`)
  return { handle, pointer }
}

function requireOpenSocket(socket: unknown): UnusedSocket {
  if (isHandle(zsocketKind, socket) || isHandle(zsockKind, socket))
    return { handle: socket, pointer: socketOf(socket, 'socket') }
  if (!isSocket(socket)) throw invalidType('socket', 'a socket, a zsocket or a zsock', socket)
  const { core } = internals(socket)
  if (core.closed) throw closedError()
  return core
}

let globalHandle: Zctx | undefined

/**
 * Returns the context whose authenticator checks a server's clients. A ZeroMQ context can have only one
 * authenticator, so all its handles must lead to the same result: shadows, and those of `zctx.global()`.
 */
export function authenticatingContextOf(socket: Socket | Zsocket | Zsock): Context {
  if (isSocket(socket)) return socket.context
  if (isHandle(zsockKind, socket)) return globalContext()

  let root = socket.owner
  while (root?.owner) root = root.owner
  if (!isHandle(zctxKind, root)) throw invalidValue('socket', 'belongs to an unknown context')
  return isGlobalZctx(pointerOf(zctxKind, root)) ? globalContext() : contextAround(root)
}

function globalContext(): Context {
  if (!globalHandle || globalHandle.destroyed) globalHandle = global()
  return contextAround(globalHandle)
}
