import { completeFileWrites, flushStdout } from '../../packages/shared/src/stdout.ts'
import { escapeLines } from '../../packages/shared/src/terminal.ts'
import { interruption } from './ending.ts'
import { ReaderGone } from './problems.ts'

/** The delay before the user is told that the command is waiting. */
const SLOW_NOTICE_DELAY_MS = 5000

/** The error that ended stdout, if any. EPIPE becomes `ReaderGone`, which is not reported as a failure. */
let stdoutError: Error | null = null
/** Resumes the pending call of `print`. */
let wake: () => void = () => undefined

/** Listens for errors and `drain` on stdout. Call it at startup, because commander writes to stdout too. */
export function watchOutput(): void {
  completeFileWrites()
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    stdoutError ??= error.code === 'EPIPE' ? new ReaderGone() : error
    wake()
  })
  process.stdout.on('drain', () => wake())
  // A failure of stderr cannot be reported anywhere
  process.stderr.on('error', () => undefined)
  interruption.addEventListener('abort', () => wake())
}

/**
 * Writes to stdout, and waits for `drain` if necessary. The command receives no messages meanwhile, so a slow
 * reader slows down the sender.
 */
export async function print(chunk: Buffer | string): Promise<void> {
  if (stdoutError !== null) throw stdoutError
  if (chunk.length === 0 || process.stdout.write(chunk)) return
  await new Promise<void>((resolve) => {
    wake = resolve
  })
  interruption.throwIfAborted()
  if (stdoutError !== null) throw stdoutError
}

/**
 * Flushes stdout, unless a signal has stopped the command. Resolves to the error that ended stdout, or null.
 */
export async function endOutput(): Promise<Error | null> {
  if (interruption.aborted) return null
  await flushStdout()
  return stdoutError
}

/** Like {@link print}, but appends a newline. */
export async function printLine(line: string): Promise<void> {
  await print(`${line}\n`)
}

/** Prints a status message on stderr. */
export function printNotice(text: string): void {
  process.stderr.write(`czmq: ${escapeLines(text)}\n`)
}

/** Prints a notice after a few seconds, unless the result has been disposed of by then. */
export function noticeIfSlow(notice: string): Disposable {
  return setTimeout(printNotice, SLOW_NOTICE_DELAY_MS, notice).unref()
}
