import { once } from 'node:events'
import { alignColumns, escapeControls, escapeLines } from 'czmq/text'

/** What a command reads and writes; a process's own, or those of a test. */
export interface Streams {
  readonly stdin: NodeJS.ReadableStream
  readonly stdout: NodeJS.WritableStream
  readonly stderr: NodeJS.WritableStream
  readonly env: Readonly<Record<string, string | undefined>>
  /** Aborted when the command is to end; the reason is a signal's name, or that nobody reads any more. */
  readonly signal: AbortSignal
}

/** Prints, and waits while the reader is slow. */
export async function print({ stdout, signal }: Streams, chunk: string | Uint8Array): Promise<void> {
  signal.throwIfAborted()
  if (!stdout.write(chunk)) await once(stdout, 'drain', { signal })
}

/** {@link print}, with the end of a line. */
export function printLine(streams: Streams, line: string): Promise<void> {
  return print(streams, `${line}\n`)
}

/** Prints a list: on a terminal with headings and aligned, elsewhere with tabs between the cells of a row. */
export async function printRows(
  streams: Streams,
  headings: readonly string[],
  rows: readonly (readonly string[])[],
): Promise<void> {
  const isTable = isTerminal(streams) && rows.length > 0
  const lines = isTable ? alignColumns([headings, ...rows]) : rows.map((row) => row.map(printable).join('\t'))
  for (const each of lines) await printLine(streams, each)
}

/** Tells something that is no result, on stderr. */
export function note({ stderr }: Streams, text: string): void {
  stderr.write(`czmq-remote: ${escapeLines(text)}\n`)
}

/** Resolves when the command is to end. */
export async function asked({ signal }: Streams): Promise<void> {
  if (signal.aborted) return
  await new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve(), { once: true }))
}

/** Text from a service for one line. It can come from anywhere, and must not move the cursor. JSON stays the same JSON. */
export function printable(text: string): string {
  return escapeControls(text)
}

/** Whether what is printed goes to a terminal. */
export function isTerminal({ stdout }: Streams): boolean {
  return 'isTTY' in stdout && stdout.isTTY === true
}
