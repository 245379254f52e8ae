// Serves the program that started this process over ssh. Requests arrive on stdin, and replies go to stdout.

import { Socket } from 'node:net'
import { availableParallelism } from 'node:os'
import { HostSession } from '../host/session.ts'
import { getPackageVersion } from '../host/version.ts'
import { formatGreeting } from '../message/greeting.ts'

/** Resolves when stdin has ended and all engines have exited. */
export async function serveStdio(): Promise<void> {
  // Use a socket, because writes to process.stdout would block on a slow network and delay interrupts
  const output = new Socket({ fd: 1, readable: false, writable: true })
  // A write error means that the client has disconnected, so stop reading as well
  output.on('error', () => process.stdin.destroy())
  output.write(formatGreeting({ version: getPackageVersion(), processors: availableParallelism() }))
  const session = new HostSession((pieces) => {
    for (const piece of pieces) output.write(piece)
  })
  try {
    for await (const piece of process.stdin) session.read(piece as Buffer)
  } catch (error) {
    if (!output.destroyed) throw error
  } finally {
    await session.close()
  }
}
