import { writeToStderr } from '../common/stderr.ts'
import { describeFrame, listFrames } from '../handles/frame-content.ts'
import type { Zmsg } from '../handles/message-kinds.ts'
import { checkOutput, log, type Output } from '../zframe/print.ts'
import { pointer } from './pointer.ts'

const SEPARATOR_LINE = '-'.repeat(38)
const MAX_PRINTED_FRAMES = 10

/**
 * Writes a message to CZMQ's log: a line for each frame, as `zframe.print` shows it. The log is silent unless
 * `ZSYS_LOGSTREAM` is set; {@link fprint} always writes.
 *
 * C: `zmsg_print`
 */
export function print(self: Zmsg): void {
  for (const line of listFrames(pointer(self)).map(describeFrame)) log(line)
}

/**
 * Writes a message to `file`: a line of dashes, then one line for each of its first ten frames.
 *
 * C: `zmsg_fprint`
 * @param file - A stream, for example `process.stderr`.
 */
export function fprint(self: Zmsg, file: Output): void {
  const shown = listFrames(pointer(self)).slice(0, MAX_PRINTED_FRAMES).map(describeFrame)
  checkOutput(file).write([SEPARATOR_LINE, ...shown, ''].join('\n'))
}

/**
 * Writes a message to stderr as {@link fprint} does, or `NULL` for `null`.
 *
 * C: `zmsg_dump`
 */
export function dump(self: Zmsg | null): void {
  if (self === null) writeToStderr('NULL\n')
  else fprint(self, { write: writeToStderr })
}
