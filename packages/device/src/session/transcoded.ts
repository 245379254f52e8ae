import { isAscii } from 'node:buffer'
import type { Encoding } from '../target/encoding.ts'
import { InvalidTemplate } from '../target/errors.ts'
import { splitIntoPieces } from './long-lines.ts'
import type { Transport } from './transport.ts'

/** Wraps a transport so that it delivers valid UTF-8 and accepts strings, whatever the device's encoding. */
export function transcodeTransport(transport: Transport, encoding: Encoding): Transport {
  let rest: Buffer = Buffer.alloc(0)
  return {
    open: (listener, signal) =>
      transport.open(
        {
          data(bytes) {
            if (rest.length === 0 && isAscii(bytes)) return listener.data(bytes)
            const decoded = encoding.decode(Buffer.concat([rest, bytes]))
            rest = decoded.rest
            if (decoded.text !== '') listener.data(Buffer.from(decoded.text))
          },
          end: (failure, status) => listener.end(failure, status),
        },
        signal,
      ),
    write(data, options) {
      const text = String(data)
      // Do not name the character, because the text may be a password
      if (encoding.findUnencodable(text) !== null)
        throw new InvalidTemplate(
          `An answer has a character that the encoding ${encoding.name} does not have`,
        )
      transport.write(encoding.encode(options?.isLong ? splitIntoPieces(text) : text))
    },
    close: () => transport.close(),
    keepProcessAlive: (isNeeded) => transport.keepProcessAlive(isNeeded),
  }
}
