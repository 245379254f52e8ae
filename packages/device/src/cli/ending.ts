import { constants } from 'node:os'
import { CommanderError } from 'commander'
import {
  DeviceError,
  DriverNotFound,
  InvalidDriver,
  InvalidInventory,
  InvalidTemplate,
  InvalidUrl,
  UnsupportedProtocol,
} from '../target/errors.ts'
import { printable } from './printable.ts'

/** Exit codes. After a signal, the exit code is 128 plus the signal's number. */
const [FAILURE, USAGE] = [1, 2]
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const
/** Errors that indicate wrong usage, detected before anything was sent. */
const MISTAKES = [
  DriverNotFound,
  InvalidDriver,
  InvalidInventory,
  InvalidTemplate,
  InvalidUrl,
  UnsupportedProtocol,
]

/** The error for an invalid command line. */
export class UsageError extends Error {}

const controller = new AbortController()
let signalled = 0

/** Aborted when the process receives a termination signal, or when stdout is closed. */
export const interruption: AbortSignal = controller.signal

/** Returns whether a signal such as SIGINT has interrupted the command. */
export function isInterrupted(): boolean {
  return signalled > 0
}

/** Installs the signal handlers. A second signal kills the process at once. */
export function watchEnding(): void {
  for (const name of SIGNALS) process.on(name, interrupt)
  process.stdout.on('error', () => controller.abort())
  process.stderr.on('error', () => {})
}

function interrupt(name: NodeJS.Signals): void {
  for (const each of SIGNALS) process.removeListener(each, interrupt)
  endBy(name)
}

/** Treats the signal as a successful exit, for commands that run until they are stopped. */
export function endInOrder(): void {
  signalled = 0
}

/** Interrupts the command as if the signal had arrived. Also used when Ctrl-C is read as a key. */
export function endBy(name: NodeJS.Signals): void {
  signalled = 128 + constants.signals[name]
  controller.abort()
}

/** Prints a diagnostic message to stderr. */
export function note(text: string): void {
  process.stderr.write(`${printable(text)}\n`)
}

/** Sets the exit code for a failure that has already been printed. */
export function markFailure(): void {
  process.exitCode = FAILURE
}

/** Prints an error and sets the exit code, unless the command was interrupted. */
export function report(error: unknown): void {
  if (error instanceof CommanderError) {
    process.exitCode = error.exitCode === 0 ? 0 : USAGE
    return
  }
  if (interruption.aborted) return
  const isUsage = error instanceof UsageError || MISTAKES.some((each) => error instanceof each)
  process.exitCode = isUsage ? USAGE : FAILURE
  note(
    `czmq-device: ${error instanceof UsageError || error instanceof DeviceError ? error.message : described(error)}`,
  )
}

/** Returns the message of a system error. Any other error is a bug, so its stack is returned. */
function described(error: unknown): string {
  if (!(error instanceof Error)) return String(error)
  return 'code' in error ? error.message : (error.stack ?? error.message)
}

/** Flushes stdout and exits. */
export async function finish(): Promise<never> {
  const { stdout } = process
  if (!stdout.destroyed && !stdout.writableEnded)
    await new Promise<void>((resolve) => void stdout.write('', () => resolve()))
  process.exit(signalled || process.exitCode)
}
