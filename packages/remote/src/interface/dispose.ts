/**
 * Disposes of an instance if it is disposable. For a promise, it does so when the promise resolves, but does
 * not wait, because that may never happen.
 */
export async function disposeInstance(instance: object): Promise<void> {
  if (instance instanceof Promise) void instance.then(disposeInstance).catch(() => undefined)
  else if (Symbol.asyncDispose in instance) await (instance as AsyncDisposable)[Symbol.asyncDispose]()
  else if (Symbol.dispose in instance) (instance as Disposable)[Symbol.dispose]()
}
