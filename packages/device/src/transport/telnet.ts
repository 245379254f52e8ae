import type { Listener, Transport } from '../session/transport.ts'
import type { Stream } from './stream.ts'
import { TelnetDecoder } from './telnet-options.ts'

/** Telnet over a connection, which may be a tunnel. Telnet sends everything in clear text. */
export class Telnet implements Transport {
  readonly #stream: Stream
  readonly #decoder = new TelnetDecoder()

  constructor(stream: Stream) {
    this.#stream = stream
  }

  open(listener: Listener, signal: AbortSignal): Promise<void> {
    const data = (bytes: Uint8Array) => {
      const { text, reply } = this.#decoder.decode(bytes)
      if (reply.length > 0) this.#stream.write(reply)
      if (text.length > 0) listener.data(text)
    }
    return this.#stream.open({ data, end: (failure) => listener.end(failure) }, signal)
  }

  write(data: string | Uint8Array): void {
    // RFC 854 requires a NUL after a bare CR. Omit the NUL in binary mode, in which the server would pass it
    // on to the program
    const enter = this.#decoder.sendsBinary ? '\r' : '\r\0'
    this.#stream.write(typeof data === 'string' ? data.replaceAll('\r', enter) : escapeBytes(data, enter))
  }

  close(): Promise<void> {
    return this.#stream.close()
  }

  keepProcessAlive(isNeeded: boolean): void {
    this.#stream.keepProcessAlive(isNeeded)
  }
}

/**
 * Replaces CR with `enter`, and escapes the byte 255 (IAC) by doubling it. Strings need no such escaping,
 * because that byte never occurs in UTF-8.
 */
function escapeBytes(data: Uint8Array, enter: string): Buffer {
  const text = Buffer.from(data).toString('latin1')
  return Buffer.from(text.replaceAll('\r', enter).replaceAll('\xff', '\xff\xff'), 'latin1')
}
