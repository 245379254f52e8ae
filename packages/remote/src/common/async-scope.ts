import { AsyncResource } from 'node:async_hooks'

/** An async context: the stores of all instances of `AsyncLocalStorage` at one moment. */
export type Scope = Pick<AsyncResource, 'runInAsyncScope'>

/** Captures the current async context. */
export function captureScope(): Scope {
  return new AsyncResource('czmq:remote')
}

/** Returns a function that runs `body` in the current async context. `AsyncResource.bind` is much slower. */
export function scoped<Value, Result>(body: (value: Value) => Result): (value: Value) => Result {
  const scope = captureScope()
  return (value) => scope.runInAsyncScope(body, undefined, value)
}

/**
 * A context without stores. Node has no way to leave all stores, but none is set yet while a program loads
 * its modules.
 */
const EMPTY = captureScope()

/**
 * Runs a function without any store. Sockets and timers that serve many requests must not inherit the stores
 * of the first one.
 */
export function detached<Result>(body: () => Result): Result {
  return EMPTY.runInAsyncScope(body)
}
