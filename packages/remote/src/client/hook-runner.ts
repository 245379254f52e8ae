// Runs a context's hooks around the calls of one proxy.
//
// A call that waits in a hook while the session is lost must fail with the calls that were made together with it.
// The exception is a hook that has logged in again: it has handled the loss, and the program gets no error.

import { AsyncLocalStorage } from 'node:async_hooks'
import { releaseReceived } from '../session/references/received-references.ts'
import type { ClientHook, OutgoingCall } from './instances.ts'
import { type CallRequest, keepArguments } from './retries.ts'
import type { SessionCheck } from './session-check.ts'

/** Whether the hooks of a call have passed it on. */
interface HookProgress {
  hasCalledNext: boolean
}

const runningHooks = new AsyncLocalStorage<HookProgress>()

/** The parts of a route that a {@link HookRunner} uses. */
interface HookRunnerOptions {
  readonly interface: string
  readonly hooks: readonly ClientHook[]
  readonly session: SessionCheck
  /** Makes a call. It fails if the proxy has lost more sessions than `seenLosses`. */
  start(request: CallRequest, seenLosses: number): Promise<unknown>
}

export class HookRunner {
  readonly #options: HookRunnerOptions
  /** The number of losses after which a hook has made a successful call before its own `next`. */
  #handledLosses = 0

  constructor(options: HookRunnerOptions) {
    this.#options = options
  }

  run(request: CallRequest): Promise<unknown> {
    const { seenLosses } = this.#options.session
    const isMadeByHook = runningHooks.getStore()?.hasCalledNext === false
    const result = this.#runHooks(request, seenLosses)
    if (!isMadeByHook) return result
    return result.then((value) => {
      this.#handledLosses = Math.max(this.#handledLosses, seenLosses)
      return value
    })
  }

  #runHooks(request: CallRequest, seenLosses: number): Promise<unknown> {
    const { interface: name, hooks, session, start } = this.#options
    keepArguments(request)
    const { method, args, options } = request
    const outgoing: OutgoingCall = { interface: name, method, args, options }

    const progress: HookProgress = { hasCalledNext: false }
    const attempts: Promise<unknown>[] = []
    const make = (): Promise<unknown> => {
      // Before a later `next`, a hook has seen the call's error, and may have changed its copy of the arguments
      const losses = progress.hasCalledNext ? session.seenLosses : Math.max(seenLosses, this.#handledLosses)
      progress.hasCalledNext = true
      const result = start({ ...request }, losses)
      attempts.push(result)
      return result
    }

    const callWithHooks = hooks.reduceRight<() => Promise<unknown>>(
      (inner, hook) => async () => hook(outgoing, inner),
      make,
    )
    return runningHooks.run(progress, callWithHooks).catch((error: unknown) => {
      // If a hook throws after the call was made, the program never gets the result, so release the
      // references in that result
      for (const each of attempts) each.then(releaseReceived, () => undefined)
      throw error
    })
  }
}
