import { getEnvironmentData, isMainThread, setEnvironmentData } from 'node:worker_threads'
import { failure } from '../../guards/failure.ts'
import { beforeExit } from '../../handles/exit-hook.ts'
import { shareContext, waitForSockets } from '../../raw/compat/zctx.ts'
import { C } from '../../raw/index.ts'
import { terminateAtExit } from '../../raw/threads/context-end.ts'
import { endsContexts, keepShared } from '../../raw/threads/worker-cleanup.ts'
import type { Pointer } from '../../raw/types.ts'

/**
 * The 0MQ context that all threads of the process share, so that `inproc://` works between them. The thread that
 * imports the package first has a piece of shared memory, which its workers inherit; whoever needs the context first
 * makes it and puts its address there. So a program whose main thread never imports the package has one context for
 * each worker that does.
 */

const KEY = 'czmq:shared-context'
/** Indexes of 32-bit numbers behind the address. */
const USERS = 2
/** How many sockets of workers must not be closed by the system. */
const PINNED = 4

interface Cell {
  address: BigUint64Array
  users: Int32Array
  /** Whether it was this thread that made the memory. */
  mine: boolean
}

const cell = find()
/** Whether this thread has used the context. */
let used = false
if (cell.mine) {
  beforeExit({ end: () => used || leaveUnused() })
  // Whoever makes the context: workers of this one may, and this one may be terminated
  keepShared(cell.address)
}

function find(): Cell {
  const inherited = getEnvironmentData(KEY)
  const memory = inherited instanceof SharedArrayBuffer ? inherited : new SharedArrayBuffer(24)
  if (memory !== inherited) setEnvironmentData(KEY, memory as never)
  return {
    address: new BigUint64Array(memory, 0, 1),
    users: new Int32Array(memory),
    mine: memory !== inherited,
  }
}

/** This thread's `zctx_t` around the shared context; `ended` is called at the end of the thread, when it may be gone. */
export function sharedZctx(ended: () => void): Pointer<'zctx_t'> {
  const underlying = knownAddress() ?? makeContext()
  used = true
  Atomics.add(cell.users, USERS, 1)
  beforeExit({
    end: () => {
      ended()
      leave(underlying)
    },
  })
  return shareContext(underlying)
}

function knownAddress(): Pointer<'void'> | null {
  const known = Atomics.load(cell.address, 0)
  return known === 0n ? null : (known as unknown as Pointer<'void'>)
}

function makeContext(): Pointer<'void'> {
  const made = C.zmq_ctx_new() as Pointer<'void'> | null
  if (!made) throw failure('zmq_ctx_new')
  const winner = Atomics.compareExchange(cell.address, 0, 0n, made)
  if (winner === 0n) return made
  C.zmq_ctx_term(made)
  return winner as unknown as Pointer<'void'>
}

/**
 * Workers have made a context that this thread, which outlives them, never used: C waits for their messages. Where there is the
 * addon, the context of a worker ends with it.
 */
function leaveUnused(): void {
  const underlying = knownAddress()
  if (!underlying || Atomics.load(cell.users, PINNED) > 0) return
  if (isMainThread || !endsContexts()) terminateAtExit(underlying)
}

/**
 * Counts a socket that stays open when its worker is terminated, because closing it there would stop the context's I/O.
 * The end of the process then waits for nothing. Returns how to take it back, when the socket is closed.
 */
export function pinned(): () => void {
  if (isMainThread || endsContexts()) return () => undefined
  Atomics.add(cell.users, PINNED, 1)
  return () => void Atomics.sub(cell.users, PINNED, 1)
}

/**
 * The end of a thread, whose sockets are closed by now. The thread that made the memory outlives all others that know
 * of it, so it sees to it that messages which linger are delivered: it waits for them itself, or when workers still
 * have sockets, lets the end of the process wait, when those are gone.
 */
function leave(underlying: Pointer<'void'>): void {
  const others = Atomics.sub(cell.users, USERS, 1) - 1
  if (!cell.mine || endsContexts()) return
  if (Atomics.load(cell.users, PINNED) > 0) return
  if (others === 0) waitForSockets(underlying)
  else if (isMainThread) terminateAtExit(underlying)
}
