import { escapeLines } from '../common/text.ts'
import { Interrupted, judged } from './problems.ts'

/**
 * How the command ends: by itself, by a failure, or by a signal like any other program. The sockets are closed, then the signal is raised again. So a
 * shell sees 130 or 143, and stops a script that was interrupted. Unsent messages are dropped then; a second signal waits for nothing.
 */

const CAUGHT = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const
const controller = new AbortController()

/** Aborted when the command is asked to end; its reason is an `Interrupted`. A second signal ends it at once. */
export const interruption: AbortSignal = controller.signal

/** Rejects when the command is asked to end: whatever it waits for is left. */
export const interrupted: Promise<never> = new Promise((_, reject) => {
  interruption.addEventListener('abort', () => reject(interruption.reason), { once: true })
})

/** Catches signals from now on, for commands that have something to put in order. */
export function catchSignals(): void {
  for (const name of CAUGHT) process.once(name, interrupt)
}

/** Lets signals end the process at once again. */
export function releaseSignals(): void {
  for (const each of CAUGHT) process.removeListener(each, interrupt)
}

function interrupt(name: NodeJS.Signals): void {
  releaseSignals()
  controller.abort(new Interrupted(name))
}

/** Prints what went wrong, and answers the exit code. */
export function reportedCode(error: unknown): number {
  const { code, message } = judged(interruption.aborted ? interruption.reason : error)
  if (message !== null) process.stderr.write(`czmq: ${escapeLines(message)}\n`)
  return code
}

/** Ends the process when what was printed has been read. Input that nobody wants does not keep it. */
export async function finish(code: number): Promise<void> {
  const { reason } = interruption
  const caught = reason instanceof Interrupted ? reason.caught : null
  if (caught === null) await flushed()
  releaseSignals()
  if (caught !== null) {
    // This event closes the sockets, after its listeners
    process.emit('exit', code)
    process.kill(process.pid, caught)
  }
  process.exit(code)
}

async function flushed(): Promise<void> {
  await new Promise<void>((resolve) => {
    if (process.stdout.destroyed || process.stdout.writableEnded) resolve()
    else process.stdout.write('', () => resolve())
  })
}
