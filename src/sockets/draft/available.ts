import { CzmqError } from '../../common/errors.ts'
import { hasDrafts } from '../../raw/io/libzmq-build.ts'
import { SocketType } from '../socket-types.ts'

/**
 * Returns the number of a draft socket type, or throws if libzmq was built without drafts. Such a libzmq
 * would still create the socket, but aborts the process during the handshake between a Gather and a Scatter.
 *
 * @throws {@link CzmqError} `ERR_CZMQ_SYMBOL`
 */
export function requireDraftType<Name extends keyof typeof SocketType>(
  name: Name,
): (typeof SocketType)[Name] {
  if (hasDrafts()) return SocketType[name]
  throw new CzmqError(
    'ERR_CZMQ_SYMBOL',
    `${name} is a draft socket type: the loaded libzmq was built without drafts`,
  )
}
