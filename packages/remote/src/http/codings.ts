import { constants } from 'node:buffer'
import { promisify } from 'node:util'
import { brotliDecompress, gunzip, inflate, inflateRaw } from 'node:zlib'
import { HttpFailure } from './failure.ts'

type Decode = (body: Buffer, options: { maxOutputLength: number }) => Promise<Buffer>

const inflateZlib = promisify(inflate)
const inflateHeaderless = promisify(inflateRaw)
/** The bits of a zlib header's first byte that name the compression method. */
const METHOD_MASK = 0x0f
/**
 * The method that identifies a zlib header. A `deflate` body should have this header, but some clients send
 * raw deflate data without it.
 */
const METHOD_DEFLATE = 8

const DECODERS: Readonly<Record<string, Decode>> = {
  gzip: promisify(gunzip),
  'x-gzip': promisify(gunzip),
  deflate: (body, options) =>
    ((body[0] ?? 0) & METHOD_MASK) === METHOD_DEFLATE
      ? inflateZlib(body, options)
      : inflateHeaderless(body, options),
  br: promisify(brotliDecompress),
}
const SUPPORTED_CODINGS = 'gzip, deflate, br'
/**
 * The maximum number of content codings of a body. Each costs a pass over the body, and real clients use only
 * one.
 */
const MAX_CODINGS = 3

/**
 * Parses Content-Encoding, and returns the codings in decoding order.
 *
 * @throws {@link HttpFailure} 415 for a coding that is not supported.
 */
export function parseCodings(header: string = ''): string[] {
  const names = header.split(',').map((each) => each.trim().toLowerCase())
  const codings = names.filter((each) => each !== '' && each !== 'identity')
  const unknownCoding = codings.find((each) => !Object.hasOwn(DECODERS, each))
  if (unknownCoding === undefined && codings.length <= MAX_CODINGS) return codings.reverse()
  const text =
    unknownCoding === undefined
      ? `more than ${MAX_CODINGS} codings`
      : `the coding '${unknownCoding.slice(0, 80)}'`
  throw new HttpFailure(415, `A body with ${text} is not supported: use ${SUPPORTED_CODINGS}, or none`, {
    'accept-encoding': SUPPORTED_CODINGS,
  })
}

/**
 * Decompresses a body.
 *
 * @throws {@link HttpFailure} (rejects with) 400 if the body is corrupt, 413 if the result exceeds
 *   `maxBytes`.
 */
export async function decodeBody(
  body: Buffer,
  codings: readonly string[],
  maxBytes: number,
): Promise<Buffer> {
  const maxOutputLength = Math.min(Math.max(maxBytes, 1), constants.MAX_LENGTH)
  let decoded = body
  for (const coding of codings) {
    try {
      decoded = (await DECODERS[coding]?.(decoded, { maxOutputLength })) ?? decoded
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE')
        throw createTooLargeError(maxBytes)
      throw new HttpFailure(400, `The body is not valid ${coding}: ${(error as Error).message}`)
    }
  }
  return decoded
}

/** Creates the error for a body that is too large. */
export function createTooLargeError(maxBytes: number): HttpFailure {
  return new HttpFailure(
    413,
    `The body has more than ${maxBytes} bytes. To allow more, raise the gateway's maxBody (--max-message-size)`,
  )
}
