// If a program exits without `close()`, waits for its idle engines to exit. Any files that they write are
// then complete before the next shell command runs. An 'exit' listener cannot run asynchronous code, so the
// pipes are read synchronously.

import { readSync } from 'node:fs'
import type { Readable, Writable } from 'node:stream'

/** A child process that exits when its input is closed. */
export interface AwaitedProcess {
  input: Writable
  /** The output pipes and their handlers. End of file on the first pipe means that the process has exited. */
  outputs: readonly (readonly [Readable, (piece: Buffer) => void])[]
  isIdle(): boolean
}

/** The time that an engine is given to exit. */
export const EXIT_TIMEOUT_MS = 5000

const awaitedProcesses = new Set<AwaitedProcess>()

/** Registers a process to wait for on exit, and returns a function that unregisters it. */
export function awaitOnExit(child: AwaitedProcess): () => void {
  if (awaitedProcesses.size === 0) process.on('exit', waitForAll)
  awaitedProcesses.add(child)
  return () => {
    awaitedProcesses.delete(child)
    if (awaitedProcesses.size === 0) process.removeListener('exit', waitForAll)
  }
}

function waitForAll(): void {
  let open = [...awaitedProcesses].filter((each) => each.isIdle())
  for (const { input } of open) input.destroy()
  const sleepCell = new Int32Array(new SharedArrayBuffer(4))
  const end = performance.now() + EXIT_TIMEOUT_MS
  while (open.length > 0 && performance.now() < end) {
    Atomics.wait(sleepCell, 0, 0, 2)
    open = open.filter(
      ({ outputs }) => outputs.map(([pipe, receive]) => readAvailable(pipe, receive, end))[0],
    )
  }
}

/**
 * Reads all available data from a pipe, and returns whether more may follow. On Windows, pipes have no file
 * descriptor, so this returns false immediately.
 */
function readAvailable(pipe: Readable, receive: (piece: Buffer) => void, end: number): boolean {
  const descriptor = (pipe as { _handle?: { fd?: number } })._handle?.fd ?? -1
  try {
    while (performance.now() < end) {
      const piece = Buffer.allocUnsafe(65_536)
      const count = readSync(descriptor, piece)
      if (count === 0) break
      receive(piece.subarray(0, count))
    }
    return false
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EAGAIN'
  }
}
