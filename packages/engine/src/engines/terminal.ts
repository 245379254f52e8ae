// Writes the engines' output to the program's stdout and stderr.

import type { OutputLine } from '../host/output.ts'

type Stream = OutputLine['stream']

/** The number of buffered bytes above which a printing engine is paused. */
const MAX_BUFFERED_BYTES = 1_000_000

/** The engine whose progress is shown on the terminal's last, unterminated line. */
let progressLine: { engine: string; stream: Stream } | null = null
const drainWaiters: Record<Stream, Set<() => void>> = { stdout: new Set(), stderr: new Set() }

/** Writes a line, prefixed with its engine's name. On a terminal, progress lines are redrawn in place. */
export function writeLine({ engine, stream, text, progress }: OutputLine): void {
  const target = process[stream]
  if (!target.isTTY || (progressLine === null && !progress)) {
    target.write(`${engine} | ${text}\n`)
    return
  }
  target.write(`\r${engine} | ${text}\x1b[K${progress ? '' : '\n'}`)
  progressLine = progress ? { engine, stream } : null
}

/** Terminates the engine's progress line, so that it stays on the screen. */
export function endProgressLine(engine: string): void {
  if (progressLine?.engine !== engine) return
  process[progressLine.stream].write('\n')
  progressLine = null
}

export function isBlocked(stream: Stream): boolean {
  return process[stream].writableLength > MAX_BUFFERED_BYTES
}

/** Calls `resume` once, when the stream drains or closes. */
export function whenDrained(stream: Stream, resume: () => void): void {
  const all = drainWaiters[stream]
  const drained = () => {
    process[stream].off('drain', drained).off('close', drained)
    const resumes = [...all]
    all.clear()
    for (const each of resumes) each()
  }
  if (all.size === 0) process[stream].on('drain', drained).on('close', drained)
  all.add(resume)
}
