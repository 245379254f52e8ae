import { invalidType } from '../common/errors.ts'
import { pointerOf } from '../handles/handle.ts'
import { reactors, type Zloop, zloopKind } from './kind.ts'
import { Reactor } from './reactor.ts'

/** Creates the reactor for a loop. */
export function createReactor(self: Zloop): Reactor {
  const made = new Reactor()
  reactors.set(self, made)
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
