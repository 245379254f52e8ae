// A program that ends without `close()` still waits for its idle engines to exit: whatever runs after it finds their files complete.
// Nothing asynchronous runs in an 'exit' listener, so this reads the descriptors itself.

import { readSync } from 'node:fs'
import type { Readable, Writable } from 'node:stream'

/** A process that exits when its input has ended. */
export interface Exiting {
  input: Writable
  /** What it writes, and what receives that. The end of the first one is that of the process. */
  outputs: readonly (readonly [Readable, (piece: Buffer) => void])[]
  isIdle(): boolean
}

/** Milliseconds in which an engine must have exited. */
export const LONGEST_EXIT = 5000

const all = new Set<Exiting>()

/** @returns forgets it */
export function atExit(exiting: Exiting): () => void {
  if (all.size === 0) process.on('exit', waitForAll)
  all.add(exiting)
  return () => {
    all.delete(exiting)
    if (all.size === 0) process.removeListener('exit', waitForAll)
  }
}

function waitForAll(): void {
  let open = [...all].filter((each) => each.isIdle())
  for (const { input } of open) input.destroy()
  const nothing = new Int32Array(new SharedArrayBuffer(4))
  const end = performance.now() + LONGEST_EXIT
  while (open.length > 0 && performance.now() < end) {
    Atomics.wait(nothing, 0, 0, 2)
    open = open.filter(({ outputs }) => outputs.map(([pipe, receive]) => readAll(pipe, receive, end))[0])
  }
}

/** @returns whether more may follow. Pipes have no descriptor on Windows, so nothing waits there */
function readAll(pipe: Readable, receive: (piece: Buffer) => void, end: number): boolean {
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
