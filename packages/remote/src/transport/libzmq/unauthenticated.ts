import { AccessDenied } from '../../common/errors.ts'
import { addressed, type Frame, pack, parseHeader, reply10, splitAddress } from '../../protocol/messages.ts'

const TEXT = 'The daemon has a certificate, but callers over inproc have no key. Connect over TCP or IPC'

/**
 * Returns the reply to a caller without a key, which a daemon with a certificate rejects. Returns null if the
 * message has no return address.
 */
export function refusal(frames: readonly Buffer[]): (Buffer | Frame)[] | null {
  const parts = splitAddress(frames)
  if (!parts) return null
  const [command, json] = parts.body
  const id = idIn(json)
  const { code, message } = new AccessDenied(TEXT)
  const header = { ...(typeof id === 'number' && { id }), code, error: message }
  // ZeroJSON 1.0 calls have no ids
  const isOf10 = String(command) === 'CALL' && id === undefined
  return addressed(parts.address, isOf10 ? ['', ...reply10(header)] : pack('FAIL', header))
}

function idIn(json: Buffer | undefined): unknown {
  try {
    return parseHeader(json).id
  } catch {
    return undefined
  }
}
