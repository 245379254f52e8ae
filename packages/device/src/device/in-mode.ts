import type { Connection } from './connection.ts'

/** Works in a mode, or in the present one if it is null, and returns to the mode before, also after a failure. */
export async function inMode<T>(
  connection: Connection,
  mode: string | null,
  work: () => Promise<T>,
): Promise<T> {
  await connection.open()
  const before = connection.mode
  return connection.keepingState(async () => {
    if (mode !== null) await connection.enter(mode)
    try {
      const result = await work()
      await returnTo(connection, before)
      return result
    } catch (error) {
      // The first failure counts
      await returnTo(connection, before).catch(() => {})
      throw error
    }
  })
}

/** Does nothing if the session is lost, or if the driver has no way back, as to a table of FortiOS. */
export async function returnTo(connection: Connection, mode: string | null): Promise<void> {
  const now = connection.mode
  if (mode === null || now === null || now === mode) return
  if (now === 'other' || connection.profile.behaviour.modes.path(now, mode) !== null)
    await connection.enter(mode)
}
