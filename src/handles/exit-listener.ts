import { queueMicrotask } from '../common/timers.ts'

/**
 * Installs an `exit` listener that runs after all others, because the program's listeners may still use their
 * sockets. Node has no API for that, so the listener is moved to the end of the list whenever the program
 * adds another.
 *
 * The move is not enough in two cases, so `process.emit` is also wrapped. First, the move happens in a
 * microtask, and the process may exit before that runs. Second, Node skips the remaining listeners if one of
 * them throws or calls `process.exit`.
 */

type Emit = (this: unknown, name: string | symbol, ...args: unknown[]) => boolean

/** `process`, with the undocumented function that `process.exit` calls last. */
const processInternals = process as unknown as { emit: Emit; reallyExit: (code?: unknown) => never }

/**
 * Marks the listener of each copy of this package. Otherwise two copies would keep moving their listeners
 * past each other.
 */
const LISTENER_MARK = Symbol.for('czmq.exitListener')

/** Calls `finish` once, after the other `exit` listeners and the cleanup of every copy of this package. */
export function afterExitCleanup(finish: () => void): void {
  afterExitListeners((code) => {
    try {
      // The order of the marked listeners is undefined, but each of them runs only once
      for (const each of process.listeners('exit')) if (LISTENER_MARK in each) each(code as number)
    } finally {
      finish()
    }
  })
}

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
    const { reallyExit } = processInternals
    moveLast()
    Reflect.set(processInternals, 'reallyExit', (last: unknown) => {
      listener(last)
      return reallyExit.call(process, last)
    })
    try {
      return emit()
    } finally {
      Reflect.set(processInternals, 'reallyExit', reallyExit)
      listener(code)
    }
  }

  function wrapEmit(): void {
    const { emit } = processInternals
    wrapper = function (name, ...args) {
      if (name !== 'exit') return emit.call(this, name, ...args)
      return emitExit(() => emit.call(this, name, ...args), args[0])
    }
    Reflect.set(processInternals, 'emit', wrapper)
  }

  process.on('exit', Object.assign(listener, { [LISTENER_MARK]: true }))
  process.on('newListener' as 'warning', (name: unknown, added: object = {}) => {
    if (name !== 'exit' || LISTENER_MARK in added) return
    // Move the listener even though `process.emit` is wrapped, because packages such as signal-exit may
    // remove the wrapper
    queueMicrotask(moveLast)
    if (!wrapper) wrapEmit()
  })
}
