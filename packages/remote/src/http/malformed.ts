import type { Duplex } from 'node:stream'
import { HttpFailure, serialiseFailure } from './failure.ts'

const FAILURES: Readonly<Record<string, readonly [status: string, message: string]>> = {
  ERR_HTTP_REQUEST_TIMEOUT: ['408 Request Timeout', 'The request did not arrive in time'],
  HPE_HEADER_OVERFLOW: ['431 Request Header Fields Too Large', 'The headers are too large'],
  HPE_INVALID_METHOD: ['501 Not Implemented', 'The method is unknown'],
  HPE_INVALID_URL: [
    '400 Bad Request',
    'The target of the request has characters that must be percent-encoded, as %C3%A9 for é',
  ],
}

/** Responds to input that Node.js cannot parse as an HTTP request. */
export function rejectMalformed(error: NodeJS.ErrnoException, socket: Duplex): void {
  if (error.code === 'ECONNRESET' || !socket.writable) {
    socket.destroy()
    return
  }
  const [status, message] = FAILURES[error.code ?? ''] ?? ['400 Bad Request', 'This is not an HTTP request']
  const text = serialiseFailure(new HttpFailure(Number.parseInt(status, 10), message))
  const headers = `content-type: application/json; charset=utf-8\r\ncontent-length: ${Buffer.byteLength(text)}\r\nconnection: close`
  socket.end(`HTTP/1.1 ${status}\r\n${headers}\r\n\r\n${text}`)
}
