import { integer } from '../common/arguments.ts'
import { checkNoArguments } from '../common/c-arguments.ts'
import type { Version } from '../common/version.ts'
import { globalContext } from '../handles/socket-kinds.ts'
import { C } from '../raw/index.ts'
import type { Pointer, Ref } from '../raw/types.ts'

/**
 * Returns the version of the loaded libczmq.
 *
 * C: `zsys_version`
 */
export function version(): Version
export function version(...extra: unknown[]): Version {
  checkNoArguments('{ major, minor, patch } = zsys.version()', extra)
  const major: Ref<number> = [0]
  const minor: Ref<number> = [0]
  const patch: Ref<number> = [0]
  C.zsys_version(major, minor, patch)
  return { major: major[0] ?? 0, minor: minor[0] ?? 0, patch: patch[0] ?? 0 }
}

/**
 * Returns CZMQ's global ZeroMQ context, for `C.zmq_…`. For a handle, use `zctx.global()`. The context is
 * borrowed: never terminate it.
 *
 * C: `zsys_init`
 */
export function init(): Pointer {
  return globalContext()
}

/**
 * Returns this machine's name for `tcp://` endpoints, or `null` if the lookup fails. The lookup can block.
 *
 * C: `zsys_hostname`
 */
export function hostname(): string | null {
  return C.zsys_hostname()
}

/**
 * Whether the loaded libzmq has CURVE.
 *
 * C: `zsys_has_curve`
 */
export function hasCurve(): boolean {
  return C.zsys_has_curve()
}

/**
 * STREAM, the last type that libczmq can name without the draft API. It aborts the process for later types.
 */
const LAST_NAMED_SOCKET_TYPE = 11

/**
 * Returns the name of a socket type, for example `'PUSH'` for `zmq.PUSH`.
 *
 * C: `zsys_sockname`
 * @param socktype - One of the stable types, `zmq.PAIR` to `zmq.STREAM`.
 */
export function sockname(socktype: number): string {
  return C.zsys_sockname(integer('socktype', socktype, 0, LAST_NAMED_SOCKET_TYPE))
}
