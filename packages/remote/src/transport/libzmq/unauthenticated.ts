import { AccessDenied } from '../../common/errors.ts'
import { findId } from '../../protocol/json-scan.ts'
import { type Frame, pack, packReply10, prependAddress, splitAddress } from '../../protocol/messages.ts'

const NO_KEY_MESSAGE =
  'The daemon has a certificate, but callers over inproc have no key. Connect over TCP or IPC'

/**
 * Returns the reply to a caller without a key, which a daemon with a certificate rejects. Returns null if the
 * message has no return address.
 */
export function packNoKeyRefusal(frames: readonly Buffer[]): (Buffer | Frame)[] | null {
  const parts = splitAddress(frames)
  if (!parts) return null
  const [command, json] = parts.body
  const id = findId(json)
  const { code, message } = new AccessDenied(NO_KEY_MESSAGE)
  const header = { ...(typeof id === 'number' && { id }), code, error: message }
  // ZeroJSON 1.0 calls have no ids
  const isVersion10 = String(command) === 'CALL' && id === undefined
  return prependAddress(parts.address, isVersion10 ? ['', ...packReply10(header)] : pack('FAIL', header))
}
