import { ModeUnreachable } from '../target/errors.ts'
import type { Connection } from './connection.ts'

/** Leads to a mode. */
export type Enter = (mode: string) => Promise<void>

/**
 * Works in a mode, or in the present one if it is null, and returns to the mode before, also after a failure.
 *
 * @throws ModeUnreachable if leaving the present mode would roll a trial commit back
 */
export async function inMode<T>(
  connection: Connection,
  mode: string | null,
  work: () => Promise<T>,
  enter: Enter = (next) => connection.enter(next),
): Promise<T> {
  await connection.open()
  const before = connection.mode
  if (connection.trial.isHeld && mode !== null && mode !== before)
    throw new ModeUnreachable(
      `${connection.name} would roll its trial commit back if the session left the mode config. Call confirm() first`,
      { device: connection.name, state: 'config' },
    )
  return connection.keepingState(async () => {
    try {
      if (mode !== null) await enter(mode)
      const result = await work()
      await returnTo(connection, before, enter)
      return result
    } catch (error) {
      // The first failure counts
      await returnTo(connection, before).catch(() => {})
      throw error
    }
  })
}

/** Does nothing if the session is lost, or if the driver has no way back, as to a table of FortiOS. */
export async function returnTo(
  connection: Connection,
  mode: string | null,
  enter: Enter = (next) => connection.enter(next),
): Promise<void> {
  const now = connection.mode
  if (mode === null || now === null || now === mode) return
  if (now === 'other' || connection.profile.behaviour.modes.path(now, mode) !== null) await enter(mode)
}
