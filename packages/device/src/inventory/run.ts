import { setMaxListeners } from 'node:events'
import { anySignal } from '../common/any-signal.ts'
import type { Device } from '../device/device.ts'
import { holdsTrial } from '../device/guard.ts'
import { ROLLED_BACK } from '../device/trial.ts'
import { Cancelled, DeviceError } from '../target/errors.ts'
import { holdJumpHosts } from '../transport/jump-host.ts'
import type { Entry } from './entry.ts'

/** Options for work on all devices of an {@link Inventory}. */
export interface RunOptions {
  /** How many devices may have a session at once; 100 by default. Of these, 20 at a time log in by ssh. */
  limit?: number
  /** Ends the commands that run. They and all devices that are left have the error `Cancelled`. */
  signal?: AbortSignal
}

/** The result or error of one device. */
export type Outcome<T> =
  | { readonly device: string; readonly value: T; readonly error?: undefined }
  | { readonly device: string; readonly error: DeviceError; readonly value?: undefined }

/** What to do with a device. `signal` is aborted when the caller's is, and when the loop over the outcomes ends early: give it to commands. */
export type Work<T> = (device: Device, entry: Entry, signal: AbortSignal) => Promise<T>

interface Job<T> {
  readonly entries: Iterable<Entry>
  readonly deviceOf: (entry: Entry) => Device
  readonly work: Work<T>
  readonly limit: number
  readonly signal: AbortSignal | undefined
}

/** The outcome of each device, as soon as it is known. Work begins when the first one is asked for. */
export async function* outcomesOf<T>({
  entries,
  deviceOf,
  work,
  limit,
  signal,
}: Job<T>): AsyncGenerator<Outcome<T>, void> {
  const left = new AbortController()
  const either = eitherOf(signal, left.signal)
  const running = new Set<Promise<void>>()
  const finished: Outcome<T>[] = []
  let wake = () => {}
  const start = (entry: Entry) => {
    const done = outcomeOf(entry, deviceOf, work, either).then((outcome) => {
      running.delete(done)
      finished.push(outcome)
      wake()
    })
    running.add(done)
  }
  const waiting = entries[Symbol.iterator]()
  // Devices that come one after the other share a login there, too
  const release = holdJumpHosts()
  try {
    for (;;) {
      // A slow reader has at most `limit` outcomes in memory
      while (running.size + finished.length < limit) {
        const entry = waiting.next()
        if (entry.done) break
        start(entry.value)
      }
      if (finished.length === 0) {
        if (running.size === 0) return
        await new Promise<void>((resolve) => {
          wake = resolve
        })
      }
      const next = finished.shift()
      if (next) yield next
    }
  } finally {
    left.abort()
    await Promise.all(running)
    await release()
  }
}

/** A signal for all devices that is aborted with the caller's, or when the loop ends. */
export function eitherOf(signal: AbortSignal | undefined, left: AbortSignal): AbortSignal {
  const either = signal ? anySignal(signal, left) : left
  // Each device that works listens to it, and Node.js would warn of the eleventh
  setMaxListeners(0, either)
  return either
}

async function outcomeOf<T>(
  entry: Entry,
  deviceOf: (entry: Entry) => Device,
  work: Work<T>,
  signal: AbortSignal,
): Promise<Outcome<T>> {
  const { name } = entry
  try {
    if (signal.aborted)
      throw new Cancelled('The signal was aborted before the device had its turn', { device: name })
    const device = deviceOf(entry)
    const wasOpen = device.mode !== null
    try {
      const value = await work(device, entry, signal)
      if (!wasOpen && holdsTrial(device))
        throw new DeviceError(`${ROLLED_BACK}. Call confirm() before the function returns`, { device: name })
      return { device: name, value }
    } finally {
      if (!wasOpen) await device.close()
    }
  } catch (error) {
    return { device: name, error: failureOf(error, name) }
  }
}

/** Every failure as a `DeviceError`. */
export function failureOf(cause: unknown, device: string): DeviceError {
  if (cause instanceof DeviceError) return cause
  return new DeviceError(cause instanceof Error ? cause.message : String(cause), { device, cause })
}
