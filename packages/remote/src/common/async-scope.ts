import { AsyncResource } from 'node:async_hooks'

/** An async context: the stores of all instances of `AsyncLocalStorage` at one moment. */
export type AsyncScope = Pick<AsyncResource, 'runInAsyncScope'>

/** Captures the current async context. */
export function captureScope(): AsyncScope {
  return new AsyncResource('czmq:remote')
}

/** Returns a function that runs `body` in the current async context. `AsyncResource.bind` is much slower. */
export function bindToScope<Value, Result>(body: (value: Value) => Result): (value: Value) => Result {
  const scope = captureScope()
  return (value) => scope.runInAsyncScope(body, undefined, value)
}

/**
 * An async context without stores. Node has no API to leave all stores, so the context is captured while this
 * module loads, before the program has set any.
 */
const EMPTY_SCOPE = captureScope()

/**
 * Runs a function without any store. Sockets and timers that serve many requests must not inherit the stores
 * of the first one.
 */
export function runDetached<Result>(body: () => Result): Result {
  return EMPTY_SCOPE.runInAsyncScope(body)
}
