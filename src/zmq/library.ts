import { integer, text } from '../common/arguments.ts'
import { checkNoArguments } from '../common/c-arguments.ts'
import type { Version } from '../common/version.ts'
import { C } from '../raw/index.ts'
import { lastErrno } from '../raw/library/errno.ts'
import type { Ref } from '../raw/types.ts'

/**
 * Returns the version of the loaded libzmq. `VERSION_MAJOR` and the related constants give the version that
 * this package was written for.
 *
 * C: `zmq_version`
 */
export function version(): Version
export function version(...extra: unknown[]): Version {
  checkNoArguments('{ major, minor, patch } = zmq.version()', extra)
  const major: Ref<number> = [0]
  const minor: Ref<number> = [0]
  const patch: Ref<number> = [0]
  C.zmq_version(major, minor, patch)
  return { major: major[0] ?? 0, minor: minor[0] ?? 0, patch: patch[0] ?? 0 }
}

/**
 * Returns the errno value of this thread's last C call. Use it after a call through `C`; a `CzmqError` has
 * its own `errno`.
 *
 * C: `zmq_errno`
 */
export function errno(): number {
  return lastErrno()
}

/**
 * Returns the description of an errno value, which may depend on the system's locale.
 *
 * C: `zmq_strerror`
 */
export function strerror(errnum: number): string {
  return C.zmq_strerror(integer('errnum', errnum))
}

/**
 * Whether the loaded libzmq supports a feature: `'ipc'`, `'pgm'`, `'tipc'`, `'norm'`, `'curve'`, `'gssapi'`
 * or `'draft'`.
 *
 * C: `zmq_has`
 */
export function has(capability: string): boolean {
  return C.zmq_has(text('capability', capability)) === 1
}
