// Refuses a save that would store something other than what the program expects.

import type { Configuration } from '../config/configuration.ts'
import { DeviceError } from '../target/errors.ts'
import type { Connection } from './connection.ts'
import { type ChangeOptions, limitsOf } from './options.ts'
import { checkNoTrial, refreshCountdown } from './pending-trial.ts'
import { outlastsConfigMode } from './uncommitted.ts'

/** Throws if a save would omit lines that the program has typed. Sends nothing. */
export async function checkCommitted(
  connection: Connection,
  configuration: Configuration,
  { signal }: ChangeOptions,
): Promise<void> {
  // Some transcripts go on after such a save
  if (!connection.uncommitted.hasLines || connection.isReplay) return
  // If the session has ended in the mode config, this reports the loss
  if (connection.mode === null && connection.stateTracker.state?.mode === 'config')
    await connection.open(signal)
  if (connection.mode === null && !outlastsConfigMode(configuration)) return

  const { name, mode } = connection
  throw new DeviceError(
    `${name} has uncommitted lines, so nothing was saved. Run "${configuration.commit}" first, or send the lines with configure()`,
    { device: name, state: mode ?? 'closed' },
  )
}

/** Throws if a trial commit is still pending. */
export async function checkSaveDuringTrial(connection: Connection, options: ChangeOptions): Promise<void> {
  await connection.open(options.signal)
  // A transcript of format 1 goes on during a trial
  if (connection.recording?.format === 1) return
  await refreshCountdown(connection, limitsOf(options))
  checkNoTrial(connection, 'save')
}
