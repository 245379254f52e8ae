/**
 * A loop is a reactor that calls handlers when sockets have messages and when timers expire. It blocks the
 * thread while it runs; `types.Loop` does the same job on Node's event loop. A loop keeps its sockets from
 * being garbage-collected. Destroying a socket removes it from its loops.
 *
 * A handler stops the loop by returning -1 or `false`. If a handler throws, the loop stops and {@link start}
 * rethrows the error. A handler may destroy its socket, the context or the loop itself.
 *
 * @example
 * ```ts
 * const loop = zloop.new()
 * zloop.reader(loop, orders, (loop, orders) => {
 *   console.log(zstr.recv(orders))
 * })
 * zloop.timer(loop, 1000, 1, () => -1)
 * zloop.start(loop) // for one second
 * zloop.destroy(loop)
 * ```
 *
 * @module
 */
import { flag } from '../common/arguments.ts'
import { adopt, destroyHandle } from '../handles/handle.ts'
import { C } from '../raw/index.ts'
import { type Zloop, zloopKind } from './kind.ts'

import { createReactor, reactorOf } from './reactors.ts'

export type { Zloop } from './kind.ts'
export {
  type PollerHandler,
  poller,
  pollerEnd,
  pollerSetTolerant,
  type ReaderHandler,
  reader,
  readerEnd,
  readerSetTolerant,
} from './polling.ts'
export {
  setMaxTimers,
  setTicketDelay,
  type TimerHandler,
  ticket,
  ticketDelete,
  ticketReset,
  timer,
  timerEnd,
} from './timing.ts'
export { create as new }

/**
 * Creates an empty loop. The caller owns the result.
 *
 * C: `zloop_new`
 */
function create(): Zloop {
  const self = adopt(zloopKind, C.zloop_new())
  createReactor(self)
  return self
}

/**
 * Destroys a loop, but not its sockets. A running loop stops when the current handler returns. Further calls
 * do nothing.
 *
 * C: `zloop_destroy`
 */
export function destroy(self: Zloop | null): void {
  destroyHandle(zloopKind, self)
}

/**
 * Runs the loop. Blocks until one of these happens:
 *
 * - a handler stops the loop;
 * - the process receives a signal that has a listener, or CZMQ is interrupted (`zsys.interrupted`);
 * - a socket's context is terminating;
 * - no sockets or timers are left.
 *
 * With the addon, SIGINT and SIGTERM also end the loop if they arrive while a handler runs, or before the
 * start. Each signal does so once.
 *
 * You can start the loop again, which restarts the delays of its timers.
 *
 * C: `zloop_start`
 * @returns -1 if a handler stopped the loop, otherwise 0.
 * @throws {@link CzmqError} `ERR_CZMQ_BUSY` if the loop is already running. Errors of handlers are rethrown.
 */
export function start(self: Zloop): -1 | 0 {
  return reactorOf(self).run()
}

/**
 * Sets whether a loop keeps running after CZMQ is interrupted (`zsys.interrupted`), so that a program can
 * shut down gracefully. A signal still stops the loop. Default: false.
 *
 * C: `zloop_set_nonstop`
 */
export function setNonstop(self: Zloop, nonstop: boolean): void {
  reactorOf(self).nonstop = flag('nonstop', nonstop) === 1
}

/**
 * Sets whether a loop writes its activity to CZMQ's log. Default: false.
 *
 * C: `zloop_set_verbose`
 */
export function setVerbose(self: Zloop, verbose: boolean): void {
  reactorOf(self).verbose = flag('verbose', verbose) === 1
}
