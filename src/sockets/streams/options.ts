import { integer } from '../../common/arguments.ts'
import { invalidType } from '../../common/errors.ts'
import { checkObject } from '../../common/options.ts'
import type { Socket } from '../base/socket.ts'

/** The options of the functions that wrap a socket in a stream. */
export interface StreamOptions {
  /**
   * The number of messages that the stream buffers in each direction. Default: 16 for a Node stream, 1 for a
   * web stream. With `conflate`, the default for reading is 0. With `manual`, received messages are never
   * buffered.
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
  checkObject('options', options)
  const { highWaterMark = defaultHighWaterMark, autoClose = false } = options
  integer('options.highWaterMark', highWaterMark, 0)
  if (typeof autoClose !== 'boolean') throw invalidType('options.autoClose', 'a boolean', autoClose)
  return { highWaterMark, autoClose }
}

/**
 * Returns the number of received messages that a stream may buffer. With `manual` the result is 0, because
 * the program must handle each message before the next is received. With `conflate` the default is 0, because
 * a buffered message could become outdated.
 */
export function readBufferSize(
  socket: Socket & { manual?: boolean; manualLastValue?: boolean; conflate?: boolean },
  options: StreamOptions | undefined,
  highWaterMark: number,
): number {
  if (socket.closed) return highWaterMark
  if (socket.manual || socket.manualLastValue) return 0
  return socket.conflate && options?.highWaterMark === undefined ? 0 : highWaterMark
}
