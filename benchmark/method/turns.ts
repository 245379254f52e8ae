// Runs in a contestant's process, and does the turns that `createRunner` in programs.ts requests.

import { createInterface } from 'node:readline'

/** Calls `work` with each count on stdin, and then prints the count. Resolves when stdin closes. */
export async function serveTurns(work: (count: number) => unknown): Promise<void> {
  for await (const line of createInterface(process.stdin)) {
    await work(Number(line))
    console.log(line)
  }
}

/** Throws unless an operation has had the expected result. */
export function check(actual: unknown, expected: number | string): void {
  if (actual !== expected) throw new Error(`Expected ${expected}, but the result is ${String(actual)}`)
}
