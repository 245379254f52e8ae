import { invalidType } from '../common/errors.ts'
import { onDestroy, pointerOf } from '../handles/handle.ts'
import { type Zloop, zloopKind } from './kind.ts'
import { Reactor } from './reactor.ts'

/**
 * The only strong reference to each reactor, so that handlers and sockets live exactly as long as their loop.
 */
const reactors = new WeakMap<Zloop, Reactor>()

/** Creates the reactor for a loop, and ends it when the loop is destroyed. */
export function createReactor(self: Zloop): Reactor {
  const made = new Reactor()
  reactors.set(self, made)
  const reactor = new WeakRef(made)
  const forgetSockets = made.sources.cleanup
  onDestroy(self, () => {
    reactor.deref()?.end()
    forgetSockets()
  })
  return made
}

/** Returns the reactor of a loop. Throws if the loop was destroyed. */
export function reactorOf(self: Zloop): Reactor {
  pointerOf(zloopKind, self)
  return reactors.get(self) ?? createReactor(self)
}

/** Checks that a handler is a function. */
export function checkHandler<Handler>(value: Handler): Handler {
  if (typeof value !== 'function') throw invalidType('handler', 'a function', value)
  return value
}
