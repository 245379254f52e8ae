import { ModeUnreachable } from '../target/errors.ts'
import type { Connection } from './connection.ts'

/** Enters a mode. */
export type ModeSwitcher = (mode: string) => Promise<void>

/**
 * Runs `work` in `mode`, or in the current mode if `mode` is null. Then returns to the previous mode, even
 * after a failure.
 *
 * @throws ModeUnreachable if leaving the current mode would roll a trial commit back
 */
export async function runInMode<T>(
  connection: Connection,
  mode: string | null,
  work: () => Promise<T>,
  enter: ModeSwitcher = (next) => connection.enter(next),
): Promise<T> {
  await connection.open()
  const before = connection.mode
  if (connection.trial.isHeld && mode !== null && mode !== before)
    throw new ModeUnreachable(
      `${connection.name} would roll its trial commit back if the session left the mode config. Call confirm() first`,
      { device: connection.name, state: 'config' },
    )
  return connection.preserveState(async () => {
    try {
      if (mode !== null) await enter(mode)
      const result = await work()
      await returnTo(connection, before, enter)
      return result
    } catch (error) {
      // Report the original error, even if restoring the mode fails too
      await returnTo(connection, before).catch(() => {})
      throw error
    }
  })
}

/**
 * Returns to an earlier mode. Does nothing if the session is lost, or if the driver has no command that leads
 * to that mode, as with the configuration tables of FortiOS.
 */
export async function returnTo(
  connection: Connection,
  mode: string | null,
  enter: ModeSwitcher = (next) => connection.enter(next),
): Promise<void> {
  const now = connection.mode
  if (mode === null || now === null || now === mode) return
  if (now === 'other' || connection.profile.behaviour.modes.findPath(now, mode) !== null) await enter(mode)
}
