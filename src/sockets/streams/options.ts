import { integer } from '../../common/arguments.ts'
import { invalidType } from '../../common/errors.ts'

/** The options of the functions that wrap a socket in a stream. */
export interface StreamOptions {
  /**
   * The number of messages that the stream buffers in each direction. Default: 16 for a Node stream, 1 for a
   * web stream.
   */
  highWaterMark?: number | undefined
  /**
   * Whether to close the socket when the stream ends, fails, or is destroyed or cancelled. Default: false.
   */
  autoClose?: boolean | undefined
}

/** Checks the options of a stream. */
export function checkStreamOptions(
  options: StreamOptions = {},
  defaultHighWaterMark: number,
): { highWaterMark: number; autoClose: boolean } {
  if (typeof options !== 'object' || options === null) throw invalidType('options', 'an object', options)
  const { highWaterMark = defaultHighWaterMark, autoClose = false } = options
  integer('options.highWaterMark', highWaterMark, 0)
  if (typeof autoClose !== 'boolean') throw invalidType('options.autoClose', 'a boolean', autoClose)
  return { highWaterMark, autoClose }
}
