// Whose code runs within a call that has hooks. A call's `stage` cannot show that, because a hook's timers and
// promises also run while the method is pending.

import { AsyncLocalStorage } from 'node:async_hooks'

/** `generator` is a method's generator that a hook has wrapped in its own stream. */
export type CodeOwner = 'hook' | 'method' | 'generator'

const owners = new AsyncLocalStorage<CodeOwner>()

/** Runs a function, and everything that it starts, as this owner's code. */
export function runAs<Result>(owner: CodeOwner, body: () => Result): Result {
  return owners.run(owner, body)
}

/** Returns undefined in a call without hooks. */
export function currentOwner(): CodeOwner | undefined {
  return owners.getStore()
}
