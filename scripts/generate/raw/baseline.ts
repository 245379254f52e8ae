import type { Headers } from './headers.ts'

/**
 * The generated code describes libzmq 4.3.4, the version in the native packages. This file lists how the
 * header of 4.3.5 differs, so that both headers give the same code.
 */

/** The functions and macros that 4.3.5 adds. All are drafts. */
const ADDED_NAMES = /^(zmq_ppoll|ZMQ_(BUSY_POLL|HICCUP_MSG|XSUB_VERBOSE_UNSUBSCRIBE|TOPICS_COUNT|NORM_\w+))$/
/**
 * The macros that 4.3.5 changes, with their values in the native packages. Those packages patch
 * `ZMQ_RECONNECT_STOP_AFTER_DISCONNECT`, whose value is wrong in 4.3.4.
 */
const CHANGED_MACROS = new Map([
  ['ZMQ_VERSION_PATCH', 4],
  ['ZMQ_RECONNECT_STOP_AFTER_DISCONNECT', 4],
])

/** Adjusts the declarations to match the libzmq of the native packages. */
export function toBaseline({ prototypes, callbacks, constants }: Headers): Headers {
  const kept = [...constants].filter(([name]) => !ADDED_NAMES.test(name))
  return {
    prototypes: prototypes.filter(({ name }) => !ADDED_NAMES.test(name)),
    callbacks,
    constants: new Map(kept.map(([name, value]) => [name, CHANGED_MACROS.get(name) ?? value])),
  }
}
