// Writes the engines' output to the program's stdout and stderr.

import type { OutputLine } from '../host/output.ts'

type Stream = OutputLine['stream']

/** The number of buffered bytes above which a printing engine is paused. */
const MOST_UNWRITTEN = 1_000_000

/** The engine whose progress is shown on the terminal's last, unterminated line. */
let drawn: { engine: string; stream: Stream } | null = null
const waiting: Record<Stream, Set<() => void>> = { stdout: new Set(), stderr: new Set() }

/** Writes a line, prefixed with its engine's name. On a terminal, progress lines are redrawn in place. */
export function writeLine({ engine, stream, text, progress }: OutputLine): void {
  const target = process[stream]
  if (!target.isTTY || (drawn === null && !progress)) {
    target.write(`${engine} | ${text}\n`)
    return
  }
  target.write(`\r${engine} | ${text}\x1b[K${progress ? '' : '\n'}`)
  drawn = progress ? { engine, stream } : null
}

/** Terminates the engine's progress line, so that it stays on the screen. */
export function keepLine(engine: string): void {
  if (drawn?.engine !== engine) return
  process[drawn.stream].write('\n')
  drawn = null
}

export function isBlocked(stream: Stream): boolean {
  return process[stream].writableLength > MOST_UNWRITTEN
}

/** Calls `resume` once, when the stream drains or closes. */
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
