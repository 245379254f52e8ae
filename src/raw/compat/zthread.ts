import { invalidType, invalidValue } from '../../common/errors.ts'
import { withArgumentChecks } from '../binding/argument-checks.ts'
import { declarationOf } from '../binding/bind.ts'
import { isNativeFunction } from '../binding/callbacks.ts'
import type { Callable, Declaration } from '../binding/declaration.ts'
import { native } from '../binding/native.ts'
import { PAIR } from '../generated/constants.ts'
import { withNodeSignalsBlocked } from '../io/signals.ts'
import type { Pointer, Ref } from '../types.ts'
import type { CompatFunction } from './composition.ts'
import { destroyActor, forkThread, startActor, startThread, type TaskStart, taskActorAt } from './tasks.ts'
import { zsocket } from './zsocket.ts'

/**
 * The thread class of CZMQ 2 and 3. A task is a function or a URL, as for `zactor.new`, and receives
 * pointers.
 */
export interface ZthreadFunctions {
  /** C: `int zthread_new(zthread_detached_fn *thread_fn, void *args)`. Blocks until the task is loaded. */
  zthread_new<Args = null>(thread_fn: ((args: Args) => unknown) | URL, args: Args): number
  /**
   * C: `void *zthread_fork(zctx_t *ctx, zthread_attached_fn *thread_fn, void *args)`. Blocks until the task
   * is loaded. Returns the caller's end of the pipe, which belongs to `ctx`.
   */
  zthread_fork<Args = null>(
    ctx: Pointer<'zctx_t'>,
    thread_fn: ((args: Args, ctx: Pointer<'zctx_t'>, pipe: Pointer<'void'>) => unknown) | URL,
    args: Args,
  ): Pointer<'void'> | null
}

function isTask(value: unknown): boolean {
  return value instanceof URL || (typeof value === 'function' && !isNativeFunction(value as Callable))
}

function createTaskStart(task: unknown, [args = null, ...surplus]: unknown[]): TaskStart {
  if (!isTask(task)) throw invalidType('task', 'a JavaScript function or a URL', task)
  if (surplus.length > 0)
    throw invalidValue('args', 'must be the last argument; pass several values as an array')
  return { task, args, api: 'pointers' }
}

/** Calls the library's own function, with the checks of `C`. */
function callNative(name: 'zactor_new' | 'zactor_set_destructor', args: unknown[]): unknown {
  return withArgumentChecks(declarationOf(name) as Declaration, native[name])(...args)
}

function newActor(task: unknown, ...rest: unknown[]): unknown {
  if (isTask(task)) return startActor(createTaskStart(task, rest))
  return withNodeSignalsBlocked(() => callNative('zactor_new', [task, ...rest]))
}

function setDestructor(self: Pointer, destructor: unknown, ...rest: unknown[]): void {
  const actor = taskActorAt(self)
  if (!actor) callNative('zactor_set_destructor', [self, destructor, ...rest])
  else if (typeof destructor === 'function') actor.destructor = destructor as Callable
  else throw invalidType('destructor', 'a function', destructor)
}

function destroy(ref: Ref<Pointer<'zactor_t'>>): void {
  const [self] = ref
  if (!self) return
  const actor = taskActorAt(self)
  ref[0] = null
  destroyActor(self, 'asked')
  actor?.thread.throwIfFailed()
}

function newThread(task: unknown, ...rest: unknown[]): number {
  startThread(createTaskStart(task, rest))
  return 0
}

function fork(ctx: unknown, task: unknown, ...rest: unknown[]): Pointer | null {
  if (typeof ctx !== 'bigint') throw invalidType('ctx', 'a C pointer (a bigint)', ctx)
  const start = createTaskStart(task, rest)
  const pipe = zsocket.zsocket_new.compose(ctx, PAIR) as Pointer | null
  try {
    if (pipe) forkThread(ctx as Pointer, pipe, start)
    return pipe
  } catch (error) {
    zsocket.zsocket_destroy.compose(ctx, pipe)
    throw error
  }
}

function defineTaskFunction(prototype: string, compose: Callable): CompatFunction {
  return { prototype, compose, checksArguments: true }
}

/** The `zthread` functions, and the `zactor` functions that must handle JavaScript tasks. */
export const zthread: Record<string, CompatFunction> = {
  zthread_new: defineTaskFunction('int zthread_new(void * thread_fn, void * null_args)', newThread),
  zthread_fork: defineTaskFunction(
    'void * zthread_fork(void * ctx, void * thread_fn, void * null_args)',
    fork,
  ),
  zactor_new: defineTaskFunction('void * zactor_new(void * task, void * null_memory_args)', newActor),
  zactor_set_destructor: defineTaskFunction(
    'void zactor_set_destructor(void * self, void * destructor)',
    setDestructor,
  ),
  zactor_destroy: {
    prototype: 'void zactor_destroy(_Inout_ void ** self_p)',
    compose: destroy,
  },
}
