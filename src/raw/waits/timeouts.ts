import { constants as system } from 'node:os'
import { outOfRange } from '../../common/errors.ts'
import type { Callable } from '../binding/declaration.ts'
import { native } from '../binding/native.ts'
import { waitInterruptibly } from '../io/interruptible.ts'
import { markInterruptSeen } from '../io/interrupts.ts'
import { poll } from '../io/poll.ts'
import { lastErrno, setErrno } from '../library/errno.ts'
import type { Pointer, PollItem } from '../types.ts'

/** The functions of `C` that wait for a given time. */

/** The maximum duration of a single wait, because C takes an `int`. */
const MAX_WAIT_MS = 2 ** 31 - 1

/** Like {@link waitInterruptibly}, but as in C, a signal that arrived before the call does not end it. */
export function waitIgnoringEarlierSignals<Result>(
  milliseconds: number,
  wait: (milliseconds: number) => Result,
  isTimeout: (result: Result) => boolean,
): Result {
  markInterruptSeen()
  return waitInterruptibly(milliseconds, wait, isTimeout)
}

/** Wraps a function whose last argument is a timeout. */
export function withTimeout(
  call: Callable,
  isTimeout: (result: unknown, args: [Pointer<never>]) => boolean,
): Callable {
  return (...args) => {
    const last = args.length - 1
    const wait = (slice: number): unknown => {
      args[last] = slice
      return call(...args)
    }
    return waitIgnoringEarlierSignals(Number(args[last]), wait, (result) =>
      isTimeout(result, args as [Pointer<never>]),
    )
  }
}

/**
 * Implements `zmq_poll`, and writes `revents` into the program's own items.
 *
 * @throws RangeError `ERR_OUT_OF_RANGE` if `nitems` exceeds the number of items, because C would read past
 *   them.
 */
export function pollItems(items: PollItem[] | PollItem | null, nitems: number, timeout: number): number {
  const all = Array.isArray(items) ? items : items ? [items] : []
  if (nitems > all.length) throw outOfRange('nitems', `at most ${all.length}, the number of items`, nitems)
  if (nitems < 0) {
    setErrno(system.errno.EINVAL)
    return -1
  }
  const polled = nitems < all.length ? all.slice(0, Number(nitems)) : all
  const wait = (slice: number) => poll(polled, slice)
  return waitIgnoringEarlierSignals(Number(timeout), wait, (count) => count === 0)
}

/** Implements `zclock_sleep`. */
export function sleep(milliseconds: number): void {
  const wait = (slice: number) => {
    native.zclock_sleep(Math.min(slice, MAX_WAIT_MS))
    return lastErrno() === system.errno.EINTR ? -1 : 0
  }
  if (milliseconds > 0) waitIgnoringEarlierSignals(Number(milliseconds), wait, (result) => result === 0)
}
