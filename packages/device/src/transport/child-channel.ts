import type { ChildProcess } from 'node:child_process'
import { DeviceError } from '../target/errors.ts'
import { type Exit, OUTPUT_NAMES, type ProgramChannel, type ProgramListener } from './multiplexer.ts'

/** How often SIGTERM is repeated before SIGKILL is sent. */
const SIGNAL_REPEATS = 10
/** The interval between the signals. */
const SIGNAL_INTERVAL_MS = 200

/**
 * Uses the standard streams of a detached child process as a channel.
 *
 * @param readExit called with the child's exit code when its streams have closed
 */
export function createChildChannel(
  child: ChildProcess,
  listener: ProgramListener,
  readExit: (code: number | null) => Promise<Exit>,
): ProgramChannel {
  let failure: DeviceError | null = null
  child.on('error', (cause) => {
    failure = new DeviceError(`${child.spawnfile} could not be started: ${cause.message}`, { cause })
  })
  child.once('close', (code) => {
    if (failure) listener.end({ status: null, failure })
    else void readExit(code).then(listener.end)
  })
  // The streams are missing if this process has run out of file descriptors
  for (const each of child.stdio ?? []) each?.on('error', () => {})
  for (const name of OUTPUT_NAMES) child[name]?.on('data', (bytes: Buffer) => listener.data(name, bytes))
  return {
    write: (bytes) => new Promise((resolve) => child.stdin?.write(bytes, (error) => error || resolve())),
    endInput: () => child.stdin?.end(),
    pause: (isPaused) => {
      for (const name of OUTPUT_NAMES) child[name]?.[isPaused ? 'pause' : 'resume']()
    },
    close: () => {
      if (isRunning(child)) killGroup(child)
      for (const each of child.stdio ?? []) each?.destroy()
    },
  }
}

/**
 * Ends the process group of a detached child, so that the child emits `close` within about two seconds.
 * SIGTERM is repeated, because ssh can miss a signal that arrives just before it waits for the network.
 */
export function killGroup(child: ChildProcess): void {
  let repeats = 0
  const timer = setInterval(() => {
    const isLast = ++repeats > SIGNAL_REPEATS
    if (isRunning(child)) signalGroup(child, isLast ? 'SIGKILL' : 'SIGTERM')
    if (!isLast) return
    clearInterval(timer)
    // A process outside the group may have the pipes open
    for (const each of child.stdio ?? []) each?.destroy()
  }, SIGNAL_INTERVAL_MS).unref()
  child.once('close', () => clearInterval(timer))
  signalGroup(child, 'SIGTERM')
}

function isRunning({ exitCode, signalCode }: ChildProcess): boolean {
  return exitCode === null && signalCode === null
}

function signalGroup({ pid }: ChildProcess, signal: NodeJS.Signals): void {
  try {
    if (pid !== undefined) process.kill(-pid, signal)
  } catch {
    // The processes have already exited
  }
}
