import timers from 'node:timers'

/**
 * The real timers and clock. Tests replace the global ones with fakes, and some also those of `node:timers`; sockets must
 * keep working, so they use the functions that were there when the package was imported.
 */

/** The fakes of @sinonjs/fake-timers, which jest and vitest use, keep the function that they replace. */
function real<Owner extends object, Name extends keyof Owner & string>(
  owner: Owner,
  name: Name,
): Owner[Name] {
  const { clock } = owner[name] as { clock?: Record<string, Owner[Name] | undefined> }
  return clock?.[`_${name}`] ?? owner[name]
}

export const setTimeout: typeof timers.setTimeout = real(timers, 'setTimeout')
export const clearTimeout: typeof timers.clearTimeout = real(timers, 'clearTimeout')
export const setInterval: typeof timers.setInterval = real(timers, 'setInterval')
export const clearInterval: typeof timers.clearInterval = real(timers, 'clearInterval')
export const setImmediate: typeof timers.setImmediate = real(timers, 'setImmediate')
export const queueMicrotask: (callback: () => void) => void = real(globalThis, 'queueMicrotask')

/** Milliseconds of a monotonic clock. Unlike `performance.now`, no tool replaces it. */
export function monotonicTime(): number {
  return process.uptime() * 1000
}

/** Resolves after a delay in milliseconds. */
export function sleep(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds))
}
