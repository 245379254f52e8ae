/**
 * Calls a user's callback. If it throws, the error is rethrown in a microtask as an uncaught exception, so
 * that it cannot disrupt the scheduler.
 */
export function invokeCallback<T>(callback: ((value: T) => void) | undefined, value: T): void {
  try {
    callback?.(value)
  } catch (error) {
    queueMicrotask(() => {
      throw error
    })
  }
}
