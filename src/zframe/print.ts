import { text } from '../common/arguments.ts'
import { invalidType } from '../common/errors.ts'
import { describeFrame } from '../handles/frame-content.ts'
import { pointerOf } from '../handles/handle.ts'
import { type Zframe, zframeKind } from '../handles/message-kinds.ts'
import { C } from '../raw/index.ts'
import { cast } from '../raw/types.ts'

/** A destination for text: a stream such as `process.stderr`, or any object with a `write` method. */
export interface Output {
  /** Writes text. */
  write(text: string): unknown
}

/**
 * Writes a frame to CZMQ's log: its size in brackets, then at most 70 characters of content. Content that is
 * not printable ASCII is shown in hexadecimal. Neither the frame nor the prefix is treated as a format
 * string. The log is silent unless `ZSYS_LOGSTREAM` is set; {@link fprint} always writes.
 *
 * C: `zframe_print`
 * @param prefix - Shown before the frame.
 */
export function print(self: Zframe, prefix = ''): void {
  log(formatLine(self, prefix))
}

/**
 * Writes a frame to `file` as {@link print} does, as one line.
 *
 * C: `zframe_fprint`
 * @param prefix - Shown before the frame.
 * @param file - A stream, for example `process.stderr`.
 */
export function fprint(self: Zframe, prefix: string, file: Output): void {
  const line = formatLine(self, prefix)
  checkOutput(file).write(`${line}\n`)
}

function formatLine(self: Zframe, prefix: string): string {
  const pointer = cast<'zframe_t'>(pointerOf(zframeKind, self))
  return text('prefix', prefix) + describeFrame(pointer)
}

/**
 * Writes a line to CZMQ's log. C's own print functions use the content as a format string, so `%n` would
 * abort the process.
 */
export function log(line: string): void {
  C.zsys_debug('%s', line)
}

/** Checks that text can be written to `file`. */
export function checkOutput(file: Output): Output {
  if (typeof file?.write !== 'function') throw invalidType('file', 'an object with a write method', file)
  return file
}
