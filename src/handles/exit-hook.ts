/**
 * Cleanup at process exit, after the program's own `exit` listeners have run. It destroys the C objects that
 * hold resources other than memory, such as sockets, so that libczmq reports no dangling sockets. Objects
 * that hold only memory are left to the operating system, except in a worker. docs/internals/lifetime.md
 * explains the order of the steps.
 */

import { waitForCollectedContexts } from '../raw/closing/collected-contexts.ts'
import { watchExitCauses } from '../raw/closing/exit-cause.ts'
import { beginExit, mustWaitForServers, waitForServers, waitForWatched } from '../raw/closing/exit-wait.ts'
import { waitForGlobalContext } from '../raw/closing/linger-ends.ts'
import type { Pointer } from '../raw/types.ts'
import { afterExitListeners } from './exit-listener.ts'

/** A function to run before the process or this worker thread exits. */
export interface ExitHook {
  end: () => void
  /** The libzmq socket that this hook closes, if any. */
  readonly socket?: Pointer | null
}

const hooks = new Set<ExitHook>()
let firstStep: (() => void) | undefined
let isListenerInstalled = false

/**
 * Runs `exitHook.end()` at exit, in reverse order of registration, unless {@link removeExitHook} is called
 * first.
 */
export function addExitHook(exitHook: ExitHook): void {
  hooks.add(exitHook)
  installExitListener()
}

/** Runs `step` at exit, before all hooks. It replaces any earlier step. */
export function setFirstExitStep(step: () => void): void {
  firstStep = step
  installExitListener()
}

function installExitListener(): void {
  if (isListenerInstalled) return
  isListenerInstalled = true
  watchExitCauses()
  afterExitListeners(runHooks)
}

/** Removes a hook, because its object was destroyed before exit. */
export function removeExitHook(exitHook: ExitHook): void {
  hooks.delete(exitHook)
}

/**
 * Runs all hooks, except those that an earlier hook has removed. If a hook throws, the others still run, and
 * the first error is rethrown at the end.
 */
function runHooks(code: unknown): void {
  const failures: unknown[] = []
  runCollectingErrors(() => beginExit(code), failures)
  if (firstStep) runCollectingErrors(firstStep, failures)
  if (mustWaitForServers()) {
    runAndRemove(
      [...hooks].filter((each) => each.socket),
      failures,
    )
    runCollectingErrors(waitForServers, failures)
  }
  runAndRemove([...hooks], failures)
  runCollectingErrors(waitForWatched, failures)
  runCollectingErrors(waitForCollectedContexts, failures)
  runCollectingErrors(waitForGlobalContext, failures)
  if (failures.length > 0) throw failures[0]
}

function runAndRemove(chosen: ExitHook[], failures: unknown[]): void {
  for (const each of chosen.reverse()) {
    if (hooks.delete(each)) runCollectingErrors(() => each.end(), failures)
  }
}

function runCollectingErrors(step: () => void, failures: unknown[]): void {
  try {
    step()
  } catch (error) {
    failures.push(error)
  }
}
