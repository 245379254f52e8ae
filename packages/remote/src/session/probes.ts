// Proxies, members and replies seem to have every method, which misleads code that tests a value's type by its
// methods. This module recognises such tests.

import { getCallerFrame, isCalledByNode } from '../common/caller-frame.ts'

/**
 * Properties that code such as `JSON.stringify` and test frameworks reads from arbitrary objects. They
 * are not treated as remote members.
 */
export const PROBED_NAMES: ReadonlySet<string> = new Set(['toJSON', 'inspect', 'nodeType', 'asymmetricMatch'])

/** Whether a name stands for a symbol, like RxJS's `@@observable`. */
export const isSymbolName = (name: string): boolean => name.startsWith('@@')

/** Whether Fastify's `decorate` takes a value with a method of this name for an accessor. */
export const isAccessorName = (name: string): boolean => name === 'getter' || name === 'setter'

/** A proxy's `get` trap that is running. */
type Trap = (...args: never[]) => unknown

const FASTIFY_DECORATE = /\bfastify[\\/]lib[\\/]decorate\.js/

/**
 * Names that libraries test for, and the stack frames of those tests. These names cannot be hidden from all
 * readers, because programs use them too, as in `await jobs.create().schedule()`.
 */
const LIBRARY_TESTS: ReadonlyMap<string, RegExp> = new Map([
  ['schedule', /\bisScheduler\b/],
  ['lift', /\bisObservable\b/],
  ['getReader', /\bisReadableStreamLike\b/],
  ['getter', FASTIFY_DECORATE],
  ['setter', FASTIFY_DECORATE],
])

/** Whether RxJS or Fastify is reading the property `name` to test a value's type. */
export function isTestedByLibrary(name: string, trap: Trap): boolean {
  return LIBRARY_TESTS.get(name)?.test(getCallerFrame(trap)) === true
}

/** Whether libraries test arbitrary values for a method of this name. */
export const isTestedName = (name: string): boolean => LIBRARY_TESTS.has(name) || isSymbolName(name)

/** Whether a proxy should hide the member `name`, which its peer has not reported, from the current reader. */
export function isProbe(name: string, trap: Trap): boolean {
  return isAccessorName(name) || isSymbolName(name) || isTestedByLibrary(name, trap)
}

/** The properties that Node reads to wrap a function, or to tell a function from a stream. */
const READ_BY_NODE = /^(name|length|pipe|pipeThrough|getWriter|on|write|_?(readable|writable)(State)?)$/

/** Whether Node is reading the property `name` of a function, as `AsyncResource.bind` and `pipeline` do. */
export function isReadByNode(name: string, trap: Trap): boolean {
  return READ_BY_NODE.test(name) && isCalledByNode(trap)
}
