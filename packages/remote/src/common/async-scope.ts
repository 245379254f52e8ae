import { AsyncResource } from 'node:async_hooks'

/** An async context: the stores of all instances of `AsyncLocalStorage` at one moment. */
export type AsyncScope = Pick<AsyncResource, 'runInAsyncScope'>

/** Captures the current async context. */
export function captureScope(): AsyncScope {
  return new AsyncResource('czmq:remote')
}

/** Binds `body` to the current async context, like `AsyncResource.bind`, which is much slower. */
export function bindToScope<Value, Result>(body: (value: Value) => Result): (value: Value) => Result {
  const scope = captureScope()
  return (value) => scope.runInAsyncScope(body, undefined, value)
}

/**
 * An async context in which no `AsyncLocalStorage` has a store. Node has no API to create one, so it is
 * captured while this module loads, before the program has set any store.
 */
const EMPTY_SCOPE = captureScope()

/**
 * Runs a function outside all `AsyncLocalStorage` stores. Use it to create sockets and timers that serve many
 * requests, so that they do not inherit the stores of the request that created them.
 */
export function runDetached<Result>(body: () => Result): Result {
  return EMPTY_SCOPE.runInAsyncScope(body)
}
