import timers from 'node:timers'

/**
 * The real timers and clock, captured when the package is imported. Sockets must keep working when a test
 * replaces the global timers, or those of `node:timers`, with fakes.
 */

/**
 * Returns the real `owner[name]`, even if @sinonjs/fake-timers has already replaced it. Jest and Vitest use
 * that package for their fake timers.
 */
function getOriginal<Owner extends object, Name extends keyof Owner & string>(
  owner: Owner,
  name: Name,
): Owner[Name] {
  const { clock } = owner[name] as { clock?: Record<string, Owner[Name] | undefined> }
  return clock?.[`_${name}`] ?? owner[name]
}

export const setTimeout: typeof timers.setTimeout = getOriginal(timers, 'setTimeout')
export const clearTimeout: typeof timers.clearTimeout = getOriginal(timers, 'clearTimeout')
export const setInterval: typeof timers.setInterval = getOriginal(timers, 'setInterval')
export const clearInterval: typeof timers.clearInterval = getOriginal(timers, 'clearInterval')
export const setImmediate: typeof timers.setImmediate = getOriginal(timers, 'setImmediate')
export const queueMicrotask: (callback: () => void) => void = getOriginal(globalThis, 'queueMicrotask')
export const nextTick: (callback: () => void) => void = getOriginal(process, 'nextTick')

/**
 * Returns a monotonic time in milliseconds. It uses `process.uptime`, because fake timers replace
 * `performance.now`.
 */
export function monotonicTime(): number {
  return process.uptime() * 1000
}

/** Resolves after a delay in milliseconds. */
export function sleep(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds))
}
