import { MIMEType, TextDecoder } from 'node:util'
import { HttpFailure } from './failure.ts'

/** A media type, and the parameters that the gateway uses. */
export interface ContentType {
  readonly type: string
  readonly charset: string | undefined
  readonly boundary: string | undefined
}

/**
 * Parses a `Content-Type` header.
 *
 * @throws {@link HttpFailure} 415 if the header is not a valid media type.
 */
export function parseContentType(header: string): ContentType {
  try {
    const { essence, params } = new MIMEType(header)
    return {
      type: essence,
      charset: params.get('charset') ?? undefined,
      boundary: params.get('boundary') ?? undefined,
    }
  } catch {
    throw createUnsupportedTypeError(`${JSON.stringify(header.slice(0, 80))} is not a media type`)
  }
}

/** Creates the error for a body that cannot be used with its media type, and adds the remedies. */
export function createUnsupportedTypeError(problem: string): HttpFailure {
  const accept =
    'application/json, application/x-www-form-urlencoded, multipart/form-data, application/octet-stream'
  const remedies =
    "Send arguments as application/json. Send a file as application/octet-stream or in a form, or name its parameter in the method's option attachments"
  return new HttpFailure(415, `${problem}. ${remedies}`, { accept })
}

const BYTE_ORDER_MARKS: readonly (readonly [encoding: string, mark: readonly number[]])[] = [
  ['utf-8', [0xef, 0xbb, 0xbf]],
  ['utf-16le', [0xff, 0xfe]],
  ['utf-16be', [0xfe, 0xff]],
]

/**
 * Decodes a body. A byte order mark overrides `charset`, and is removed.
 *
 * @throws {@link HttpFailure} 415 for an unknown charset, 400 for bytes that are invalid in the charset.
 */
export function decodeBodyText(body: Buffer, charset: string = 'utf-8'): string {
  const byteOrderMark = BYTE_ORDER_MARKS.find(([, mark]) => mark.every((each, index) => body[index] === each))
  const [encoding, mark] = byteOrderMark ?? [charset, []]
  return decodeText(body.subarray(mark.length), createDecoder(encoding), 'body')
}

/**
 * Decodes a text field of a multipart form.
 *
 * @throws {@link HttpFailure} as {@link decodeBodyText}.
 */
export function decodeFormField(bytes: Buffer, name: string, charset: string = 'utf-8'): string {
  const decoder = createDecoder(charset)
  try {
    return decoder.decode(bytes)
  } catch {
    throw new HttpFailure(
      400,
      `The form's field '${name.slice(0, 80)}' is not valid ${decoder.encoding.toUpperCase()}. If it is a file, give it a file name or the type application/octet-stream`,
    )
  }
}

/**
 * Parses the fields of a query or a form.
 *
 * @param text - The encoded fields, with one character for each byte.
 * @param charset - The encoding of the percent-encoded bytes. Default: UTF-8, as browsers send.
 * @throws {@link HttpFailure} as {@link decodeBodyText}.
 */
export function parseFields(
  text: string,
  what: 'query' | 'form',
  charset: string = 'utf-8',
): URLSearchParams {
  const decoder = createDecoder(charset)
  const decodePart = (part: string): string =>
    /^[\w.-]*$/.test(part) ? part : decodeText(decodePercentBytes(part.replaceAll('+', ' ')), decoder, what)
  const fields = text.split('&').filter((each) => each !== '')
  return new URLSearchParams(
    fields.map((each): [string, string] => {
      const [name = '', ...value] = each.split('=')
      return [decodePart(name), decodePart(value.join('='))]
    }),
  )
}

/** Decodes percent-encoding to bytes. A `%` without two hex digits is kept literally. */
function decodePercentBytes(text: string): Buffer {
  const decodeByte = (_: string, hex: string): string => String.fromCharCode(Number.parseInt(hex, 16))
  return Buffer.from(text.replace(/%([\da-f]{2})/gi, decodeByte), 'latin1')
}

function createDecoder(charset: string): TextDecoder {
  try {
    return new TextDecoder(charset, { fatal: true, ignoreBOM: true })
  } catch {
    throw new HttpFailure(415, `The charset ${charset.slice(0, 80)} is not supported: use UTF-8`)
  }
}

function decodeText(bytes: Uint8Array, decoder: TextDecoder, subject: string): string {
  try {
    return decoder.decode(bytes)
  } catch {
    throw new HttpFailure(
      400,
      `The ${subject} is not valid ${decoder.encoding.toUpperCase()}. Encode text in that charset, and send a file as application/octet-stream`,
    )
  }
}
