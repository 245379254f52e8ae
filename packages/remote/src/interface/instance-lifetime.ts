import { disposeOf } from './dispose.ts'

/** A call that reports when all references that it returned have been released. */
interface Ending {
  afterwards(done: () => void): void
}

interface Uses {
  count: number
  /** Whether the instance gets no new calls. */
  retired: boolean
}

/** The use counts of disposable instances. Other instances need no counting. */
const uses = new WeakMap<object, Uses>()

/** Keeps an instance alive for a call, and for the streams and objects that the call returns. */
export function use(instance: object, call: Ending): void {
  if (!(Symbol.dispose in instance || Symbol.asyncDispose in instance)) return
  const known = uses.get(instance) ?? { count: 0, retired: false }
  uses.set(instance, known)
  known.count++
  call.afterwards(() => {
    known.count--
    if (known.retired && known.count === 0) dispose(instance)
  })
}

/**
 * Disposes of an instance as soon as it is unused. If it is still being created, the calls that wait for it
 * run first.
 */
export function retire(instance: object): void {
  if (instance instanceof Promise) {
    instance.then(retire, () => undefined)
    return
  }
  const known = uses.get(instance)
  if (known) known.retired = true
  if (!known || known.count === 0) dispose(instance)
}

/** Ignores errors, because there is no caller to report them to. */
function dispose(instance: object): void {
  void disposeOf(instance).catch(() => undefined)
}
