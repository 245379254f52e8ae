// Functions that the tests of queues run in engines.

import { appendFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'

export interface NoteArguments {
  /** A file that gets a line for each time that a task runs. */
  file: string
  value: number
  /** The task's duration in milliseconds. */
  time?: number
}

export async function note({ file, value, time = 0 }: NoteArguments): Promise<number> {
  appendFileSync(file, `${value}\n`)
  if (time > 0) await delay(time)
  return value * 2
}

/** Ends its engine. */
export function endEngine({ file, value }: NoteArguments): void {
  appendFileSync(file, `${value}\n`)
  process.kill(process.pid, 'SIGKILL')
}

/** Ends the program that has started the engine. */
export async function endProgram({ file, value }: NoteArguments): Promise<void> {
  appendFileSync(file, `${value}\n`)
  process.kill(process.ppid, 'SIGKILL')
  await delay(60_000)
}
