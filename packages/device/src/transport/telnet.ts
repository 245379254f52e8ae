import type { Listener, Transport } from '../session/transport.ts'
import type { Stream } from './stream.ts'
import { TelnetDecoder } from './telnet-options.ts'

/** Telnet over a connection, which may be a tunnel. Telnet sends everything in clear text. */
export class Telnet implements Transport {
  readonly #stream: Stream

  constructor(stream: Stream) {
    this.#stream = stream
  }

  open(listener: Listener, signal: AbortSignal): Promise<void> {
    const decoder = new TelnetDecoder()
    const data = (bytes: Uint8Array) => {
      const { text, reply } = decoder.decode(bytes)
      if (reply.length > 0) this.#stream.write(reply)
      if (text.length > 0) listener.data(text)
    }
    return this.#stream.open({ data, end: (failure) => listener.end(failure) }, signal)
  }

  write(data: string | Uint8Array): void {
    // A bare CR is followed by NUL, and the byte 255, which UTF-8 lacks, is doubled (RFC 854)
    this.#stream.write(typeof data === 'string' ? data.replaceAll('\r', '\r\0') : escapeBytes(data))
  }

  close(): Promise<void> {
    return this.#stream.close()
  }

  keepProcessAlive(isNeeded: boolean): void {
    this.#stream.keepProcessAlive(isNeeded)
  }
}

function escapeBytes(data: Uint8Array): Buffer {
  const text = Buffer.from(data).toString('latin1')
  return Buffer.from(text.replaceAll('\r', '\r\0').replaceAll('\xff', '\xff\xff'), 'latin1')
}
