import { once } from 'node:events'
import { alignColumns, escapeControls, escapeLines } from '../../../shared/src/terminal.ts'

/** The input and output of a command. Tests pass their own streams instead of those of the process. */
export interface Streams {
  readonly stdin: NodeJS.ReadableStream
  readonly stdout: NodeJS.WritableStream
  readonly stderr: NodeJS.WritableStream
  readonly env: Readonly<Record<string, string | undefined>>
  /** Aborted when the process receives a signal, or stdout is closed. */
  readonly signal: AbortSignal
}

/** Writes to stdout, and waits for it to drain if necessary. */
export async function print({ stdout, signal }: Streams, chunk: string | Uint8Array): Promise<void> {
  signal.throwIfAborted()
  if (!stdout.write(chunk)) await once(stdout, 'drain', { signal })
}

/** Like {@link print}, but appends a newline. */
export function printLine(streams: Streams, line: string): Promise<void> {
  return print(streams, `${line}\n`)
}

/** Prints an aligned table with headings on a terminal, and tab-separated rows elsewhere. */
export async function printRows(
  streams: Streams,
  headings: readonly string[],
  rows: readonly (readonly string[])[],
): Promise<void> {
  const isTable = isTerminal(streams) && rows.length > 0
  const lines = isTable ? alignColumns([headings, ...rows]) : rows.map((row) => row.map(printable).join('\t'))
  for (const each of lines) await printLine(streams, each)
}

/** Prints a diagnostic message to stderr. */
export function note({ stderr }: Streams, text: string): void {
  stderr.write(`czmq-remote: ${escapeLines(text)}\n`)
}

/** Resolves when the command is interrupted. */
export async function waitForInterrupt({ signal }: Streams): Promise<void> {
  if (signal.aborted) return
  await new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve(), { once: true }))
}

/**
 * Escapes control characters, so that untrusted text cannot move the cursor. Escaped JSON still parses to the
 * same value.
 */
export function printable(text: string): string {
  return escapeControls(text)
}

/** Whether stdout is a terminal. */
export function isTerminal({ stdout }: Streams): boolean {
  return 'isTTY' in stdout && stdout.isTTY === true
}
