// The program's own stdout and stderr, as the destination of what engines print.

import type { OutputLine } from '../host/output.ts'

type Stream = OutputLine['stream']

/** Unwritten bytes above which an engine that prints must wait. */
const MOST_UNWRITTEN = 1_000_000

/** The engine whose progress is on the last line of the terminal, which has no end yet. */
let drawn: { engine: string; stream: Stream } | null = null
const waiting: Record<Stream, Set<() => void>> = { stdout: new Set(), stderr: new Set() }

/** Writes a line after the name of its engine. In a terminal, progress is redrawn in place. */
export function writeLine({ engine, stream, text, progress }: OutputLine): void {
  const target = process[stream]
  if (!target.isTTY || (drawn === null && !progress)) {
    target.write(`${engine} | ${text}\n`)
    return
  }
  target.write(`\r${engine} | ${text}\x1b[K${progress ? '' : '\n'}`)
  drawn = progress ? { engine, stream } : null
}

/** Leaves the engine's progress on the screen. */
export function keepLine(engine: string): void {
  if (drawn?.engine !== engine) return
  process[drawn.stream].write('\n')
  drawn = null
}

export function isBlocked(stream: Stream): boolean {
  return process[stream].writableLength > MOST_UNWRITTEN
}

/** Calls the function once, when all is written or the stream is closed. */
export function whenDrained(stream: Stream, resume: () => void): void {
  const all = waiting[stream]
  const drained = () => {
    process[stream].off('drain', drained).off('close', drained)
    const resumes = [...all]
    all.clear()
    for (const each of resumes) each()
  }
  if (all.size === 0) process[stream].on('drain', drained).on('close', drained)
  all.add(resume)
}
