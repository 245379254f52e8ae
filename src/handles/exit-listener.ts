import { queueMicrotask } from '../common/timers.ts'

/**
 * An `exit` listener that runs after all others, which may still use their sockets. Node has no such place in the order. So
 * when the program adds a listener, this one is moved behind it, and `process.emit` is wrapped: the process may exit before the
 * move, and a listener that throws or calls `process.exit` keeps Node from calling the rest.
 */

type Emit = (this: unknown, name: string | symbol, ...args: unknown[]) => boolean

/** `process`, with the undocumented function that `process.exit` calls last. */
const target = process as unknown as { emit: Emit; reallyExit: (code?: unknown) => never }

/** Marks the listener of each copy of this package, because two copies would move behind each other forever. */
const MARK = Symbol.for('czmq.exitListener')

/** Calls `finish` once, after the other `exit` listeners. */
export function afterExitListeners(finish: (code: unknown) => void): void {
  let hasRun = false
  let wrapper: Emit | undefined

  function listener(code: unknown): void {
    if (hasRun) return
    hasRun = true
    finish(process.exitCode ?? code)
  }

  function moveLast(): void {
    const listeners: unknown[] = process.listeners('exit')
    if (listeners.includes(listener) && listeners.at(-1) !== listener)
      process.off('exit', listener).on('exit', listener)
  }

  function emitExit(emit: () => boolean, code: unknown): boolean {
    const { reallyExit } = target
    moveLast()
    Reflect.set(target, 'reallyExit', (last: unknown) => {
      listener(last)
      return reallyExit.call(process, last)
    })
    try {
      return emit()
    } finally {
      Reflect.set(target, 'reallyExit', reallyExit)
      listener(code)
    }
  }

  function wrapEmit(): void {
    const { emit } = target
    wrapper = function (name, ...args) {
      if (name !== 'exit') return emit.call(this, name, ...args)
      return emitExit(() => emit.call(this, name, ...args), args[0])
    }
    Reflect.set(target, 'emit', wrapper)
  }

  process.on('exit', Object.assign(listener, { [MARK]: true }))
  process.on('newListener' as 'warning', (name: unknown, added: object = {}) => {
    if (name !== 'exit' || MARK in added) return
    // Packages such as signal-exit may remove the wrapper again
    queueMicrotask(moveLast)
    if (!wrapper) wrapEmit()
  })
}
