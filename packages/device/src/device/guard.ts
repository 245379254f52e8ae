import type { Transport } from '../session/transport.ts'
import type { Profile } from './driver-choice.ts'
import type { Warning } from './warnings.ts'

/** Is asked before a session is opened, and before each text that is typed; throws if that may not be done now. */
export type Guard = () => void

interface Guarded {
  guard: Guard
  warnings: Warning[] | null
  readonly trial: { readonly isHeld: boolean }
  knownProfile(signal?: AbortSignal): Promise<Profile>
  close(): Promise<void>
}

/** Not a member of devices, because only agents need it. */
const connections = new WeakMap<object, Guarded>()

/** Lets {@link guardDevice} find the connection of a device. */
export function guardable<Device extends object>(device: Device, connection: Guarded): Device {
  connections.set(device, connection)
  return device
}

/** From now on, nothing is sent to a device before `guard` was asked. What it throws fails the command, and ends the session. */
export function guardDevice(device: object, guard: Guard): void {
  connectionOf(device).guard = guard
}

/** Ends the session at once, also while a command runs. */
export function hangUp(device: object): Promise<void> {
  return connectionOf(device).close()
}

/** Runs `work`, and adds the device's warnings to a list instead of emitting them. */
export async function collectWarnings<T>(
  device: object,
  warnings: Warning[],
  work: () => Promise<T>,
): Promise<T> {
  const connection = connectionOf(device)
  const before = connection.warnings
  connection.warnings = warnings
  try {
    return await work()
  } finally {
    connection.warnings = before
  }
}

/** Would closing the session roll a trial commit back? */
export function holdsTrial(device: object): boolean {
  return connectionOf(device).trial.isHeld
}

/** Does the device roll trial commits back when their session ends? It logs in only if the driver depends on the device. */
export async function trialNeedsSession(device: object, signal: AbortSignal): Promise<boolean> {
  return (await connectionOf(device).knownProfile(signal)).configuration?.confirmsInMode === true
}

function connectionOf(device: object): Guarded {
  const connection = connections.get(device)
  if (connection === undefined) throw new TypeError('This object was not created by device()')
  return connection
}

/** The same way to a device, with a guard. */
export function guarded(transport: Transport, guard: Guard): Transport {
  return {
    open: async (listener, signal) => {
      guard()
      await transport.open(listener, signal)
    },
    write: (text, options) => {
      guard()
      transport.write(text, options)
    },
    close: () => transport.close(),
    keepAlive: (isNeeded) => transport.keepAlive(isNeeded),
  }
}
