/**
 * Cleanup at process exit. One `exit` listener destroys the C objects that hold more than memory, so that
 * libczmq reports no dangling sockets. The operating system frees everything else.
 */

import { watchExitCauses } from '../raw/threads/exit-cause.ts'
import { beginExit } from '../raw/threads/exit-wait.ts'

/** A function to run before the process or this worker thread exits. */
export interface ExitHook {
  end: () => void
}

const hooks = new Set<ExitHook>()
let first: (() => void) | undefined
let hooked = false

/**
 * Runs `exitHook.end()` at exit, in reverse order of registration, unless {@link removeExitHook} is called
 * first.
 */
export function beforeExit(exitHook: ExitHook): void {
  hooks.add(exitHook)
  hook()
}

/** Runs `step` at exit, before all hooks. It replaces any earlier step. */
export function beforeExitHooks(step: () => void): void {
  first = step
  hook()
}

function hook(): void {
  if (hooked) return
  hooked = true
  watchExitCauses()
  process.once('exit', endAll)
}

/** Removes a hook, because its object was destroyed before exit. */
export function removeExitHook(exitHook: ExitHook): void {
  hooks.delete(exitHook)
}

/** Runs all hooks. It skips those that an earlier hook removed, and continues after one that throws. */
function endAll(code: unknown): void {
  const failures: unknown[] = []
  attempt(() => beginExit(code), failures)
  if (first) attempt(first, failures)
  for (const each of [...hooks].reverse()) {
    if (hooks.delete(each)) attempt(() => each.end(), failures)
  }
  if (failures.length > 0) throw failures[0]
}

function attempt(step: () => void, failures: unknown[]): void {
  try {
    step()
  } catch (error) {
    failures.push(error)
  }
}
