import { integer, text } from '../common/arguments.ts'
import { checkOutputs } from '../common/c-arguments.ts'
import type { Version } from '../common/version.ts'
import { C } from '../raw/index.ts'
import { lastErrno } from '../raw/library/errno.ts'
import type { Ref } from '../raw/types.ts'

/**
 * The version of the libzmq that is loaded; `VERSION_MAJOR` and so on are of the one this package was made with.
 *
 * C: `zmq_version`
 */
export function version(): Version
export function version(...extra: unknown[]): Version {
  checkOutputs('{ major, minor, patch } = zmq.version()', extra[0], extra.slice(1))
  const [major, minor, patch]: [Ref<number>, Ref<number>, Ref<number>] = [[0], [0], [0]]
  C.zmq_version(major, minor, patch)
  return { major: major[0] ?? 0, minor: minor[0] ?? 0, patch: patch[0] ?? 0 }
}

/**
 * The errno value of the last C call of this thread, for use after a call through `C`. Errors have their own.
 *
 * C: `zmq_errno`
 */
export function errno(): number {
  return lastErrno()
}

/**
 * What an errno value means, in English or as the system's language is.
 *
 * C: `zmq_strerror`
 */
export function strerror(errnum: number): string {
  return C.zmq_strerror(integer('errnum', errnum))
}

/**
 * Whether the loaded libzmq can do something: `'ipc'`, `'pgm'`, `'tipc'`, `'norm'`, `'curve'`, `'gssapi'`, `'draft'`.
 *
 * C: `zmq_has`
 */
export function has(capability: string): boolean {
  return C.zmq_has(text('capability', capability)) === 1
}
