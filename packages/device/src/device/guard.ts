import type { Transport } from '../session/transport.ts'

/** Is asked before a session is opened, and before each text that is typed; throws if that may not be done now. */
export type Guard = () => void

interface Guarded {
  guard: Guard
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
    write: (text) => {
      guard()
      transport.write(text)
    },
    close: () => transport.close(),
    keepAlive: (isNeeded) => transport.keepAlive(isNeeded),
  }
}
