// The functions of failures/endings.long.test.ts; endings.py has the same ones. Each function writes
// `opened`, `midway` and `closed` to a log file as it reaches those points. Midway, it throws or waits to be
// stopped, unless its mode is `returns`.

import { appendFileSync, createReadStream, type ReadStream } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'

/** The engine's global. */
declare function task(): { signal: AbortSignal }

const LENGTH = 200
const note = (log: string, what: string) => appendFileSync(log, `${what}\n`)

/** Returns whether the function must wait. */
function reachMidway(log: string, mode: string): boolean {
  if (mode === 'throws') throw new Error('boom')
  note(log, 'midway')
  return mode !== 'returns'
}

function block(log: string, mode: string): void {
  if (reachMidway(log, mode)) for (;;) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10)
}

async function awaitAbort(log: string, mode: string): Promise<boolean> {
  // An interrupt before the first `await` would end the function without its `finally`
  await delay(0)
  const { signal } = task()
  if (reachMidway(log, mode)) while (!signal.aborted) await delay(10)
  return signal.aborted
}

export async function polite(log: string, mode: string): Promise<number> {
  note(log, 'opened')
  try {
    return (await awaitAbort(log, mode)) ? 0 : LENGTH
  } finally {
    note(log, 'closed')
  }
}

/** Checks its signal so rarely that the engine interrupts the task before the function sees the abort. */
export async function slow(log: string, mode: string): Promise<number> {
  await delay(0)
  if (mode !== 'returns' && mode !== 'throws') note(log, 'opened')
  if (!reachMidway(log, mode)) return LENGTH
  do await delay(200)
  while (!task().signal.aborted)
  note(log, 'closed')
  return LENGTH
}

export function busy(log: string, mode: string): number {
  block(log, mode)
  return LENGTH
}

export function* busyRows(log: string, mode: string): Generator<number> {
  for (let row = 0; row < LENGTH; row++) {
    if (row === 3) block(log, mode)
    yield row
  }
}

export async function* asyncRows(log: string, mode: string): AsyncGenerator<number> {
  note(log, 'opened')
  try {
    for (let row = 0; row < LENGTH; row++) {
      if (row === 3 && (await awaitAbort(log, mode))) return
      yield row
    }
  } finally {
    note(log, 'closed')
  }
}

export function* rows(log: string): Generator<number> {
  note(log, 'opened')
  try {
    for (let row = 0; row < LENGTH; row++) yield row
  } finally {
    note(log, 'closed')
  }
}

/** Opens a file stream only after the task has been cancelled. */
export async function lateFile(log: string, mode: string): Promise<ReadStream> {
  note(log, 'opened')
  await awaitAbort(log, mode).catch((error) => {
    note(log, 'closed')
    throw error
  })
  const file = createReadStream(process.execPath, { end: LENGTH - 1, highWaterMark: 1 })
  return file.on('close', () => note(log, 'closed'))
}

export function missingFile(log: string): ReadStream {
  return createReadStream(`${log}-missing`)
}
