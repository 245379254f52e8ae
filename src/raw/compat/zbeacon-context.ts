import { isMainThread } from 'node:worker_threads'
import { native } from '../binding/native.ts'
import { shutDownAtThreadEnd, shutDownRegisteredContext } from '../closing/thread-end.ts'
import {
  closeContext,
  closeSocket,
  hasWorkerCleanup,
  openContext,
  openSocket,
} from '../closing/worker-cleanup.ts'
import * as zmq from '../generated/constants.ts'
import type { Pointer } from '../types.ts'

/**
 * The ZeroMQ context of a beacon actor's sockets. The main thread uses CZMQ's own context, which ends with
 * the process. In a worker, each actor has its own context. A terminated worker runs no more JavaScript, so
 * native cleanup code must stop the actor, and it does that by shutting down the actor's context.
 */
export interface ActorContext {
  /** The ZeroMQ context; null if CZMQ's own context is used. */
  readonly context: Pointer | null
  /** Opens a socket; returns null if too many are open. */
  readonly open: (type: number) => Pointer<'void'> | null
  readonly close: (socket: Pointer) => void
  /** Ends the context. Call it after closing the sockets. */
  readonly end: () => void
}

export function newActorContext(): ActorContext {
  return isMainThread ? PROCESS_CONTEXT : newPrivateContext()
}

/** CZMQ's own context. Its sockets must be opened and closed through zsys, which counts them. */
const PROCESS_CONTEXT: ActorContext = {
  context: null,
  open: (type) => native.zsys_socket(type, null, 0),
  close: (socket) => native.zsys_close(socket, null, 0),
  end: () => undefined,
}

/** Creates a context without I/O threads, because it uses only `inproc://`. */
function newPrivateContext(): ActorContext {
  const context = openContext(0) as Pointer<'void'>
  native.zmq_ctx_set(context, zmq.IO_THREADS, 0)
  if (!hasWorkerCleanup()) shutDownAtThreadEnd(context)
  return {
    context,
    open: (type) => openSocket(context, type, 0),
    close: closeSocket,
    end: () => {
      shutDownRegisteredContext(context)
      closeContext(context)
    },
  }
}
