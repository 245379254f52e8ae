import { ModeUnreachable } from '../target/errors.ts'
import type { Connection } from './connection.ts'
import { type CallLimits, cleanupLimitsOf } from './options.ts'

/** Enters a mode. */
export type ModeSwitcher = (mode: string) => Promise<void>

export interface InModeOptions {
  /** The mode to run in, or null for the current one. */
  readonly mode: string | null
  readonly limits: CallLimits
  readonly enter?: ModeSwitcher
}

/**
 * Runs `work` in a mode. Then returns to the previous mode, even after a failure.
 *
 * @throws ModeUnreachable if leaving the current mode would roll a trial commit back
 */
export async function runInMode<T>(
  connection: Connection,
  { mode, limits, enter = (next) => connection.enter(next, limits) }: InModeOptions,
  work: () => Promise<T>,
): Promise<T> {
  await connection.open(limits.signal)
  const before = connection.mode
  if (connection.trial.isHeld && mode !== null && mode !== before)
    throw new ModeUnreachable(
      `${connection.name} would roll its trial commit back if the session left the mode config. Call confirm() first`,
      { device: connection.name, state: 'config' },
    )
  const steps = async () => {
    if (mode !== null) await enter(mode)
    const result = await work()
    await returnTo(connection, before, enter)
    return result
  }
  return returnOnFailure(connection, { findMode: () => before, limits }, steps)
}

/**
 * Returns to an earlier mode. Does nothing if the session is lost, or if the driver has no command that leads
 * to that mode, as with the configuration tables of FortiOS.
 */
export async function returnTo(
  connection: Connection,
  mode: string | null,
  enter: ModeSwitcher,
): Promise<void> {
  const now = connection.mode
  if (mode === null || now === null || now === mode) return
  if (now === 'other' || connection.profile.behaviour.modes.findPath(now, mode) !== null) await enter(mode)
}

/**
 * Runs `work`. If `work` fails or is cancelled, switches back to the mode that `findMode` returns. If
 * the session is lost, the mode that was active before `work` is recorded as the mode to restore.
 */
export async function returnOnFailure<T>(
  connection: Connection,
  { findMode, limits }: { findMode: () => string | null; limits: CallLimits },
  work: () => Promise<T>,
): Promise<T> {
  const { lastPosition } = connection.stateTracker
  try {
    return await work()
  } catch (error) {
    // Ignore a failure of the cleanup, so that the original error is reported
    const enter = (next: string) => connection.enter(next, cleanupLimitsOf(limits))
    await returnTo(connection, findMode(), enter).catch(() => {})
    throw error
  } finally {
    if (connection.mode === null) connection.stateTracker.lastPosition = lastPosition
  }
}
