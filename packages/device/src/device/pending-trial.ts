// Determines whether a trial commit awaits confirmation, from this package's record and from the device.

import { DeviceError, NothingToConfirm } from '../target/errors.ts'
import type { Connection } from './connection.ts'
import type { CallLimits } from './options.ts'

/** The prefix of the candidate names that this package creates. */
export const CANDIDATE_PREFIX = 'czmq-'

/** The consequence and the remedy for each kind of call that is refused during a trial commit. */
const REFUSALS = {
  lines:
    'so no line was sent. Call confirm() (czmq-device confirm), wait for the rollback, or set confirm (--confirm) for these lines, too',
  'no lines':
    'and an empty change does not confirm it. Call confirm() (czmq-device confirm), or wait for the rollback',
  save: 'so nothing was saved. Call confirm({ save: true }), or wait for the rollback',
}

/** Requests a new prompt if the device shows a countdown above it, because the last one may be stale. */
export async function refreshCountdown(connection: Connection, limits: CallLimits): Promise<void> {
  if (connection.profile.configuration?.countdown === undefined) return
  if (connection.recording?.isNext('') ?? true) await connection.run('', limits)
}

/**
 * Checks that no trial commit is pending. If the device shows a countdown, the last prompt decides.
 *
 * @throws DeviceError if one is pending
 */
export function checkNoTrial(connection: Connection, call: keyof typeof REFUSALS): void {
  const { trial, hasCountdown, name, mode } = connection
  if (hasCountdown || (trial.isRunning && !trial.pending?.hasCountdown))
    throw new DeviceError(`A trial commit is pending on ${name}, ${REFUSALS[call]}`, {
      device: name,
      state: mode ?? 'closed',
    })
}

/**
 * Finds the trial commit to confirm, which another session may have made. Resolves to the name of its
 * candidate, or to null if the name is unknown.
 *
 * @throws NothingToConfirm if no trial commit can be pending
 */
export async function findTrial(
  connection: Connection,
  limits: CallLimits,
  enterStartMode: () => Promise<void>,
): Promise<string | null> {
  const { trial } = connection
  const { unconfirmed, confirmsInMode, countdown } = connection.profile.configuration ?? {}
  const loss = trial.takeLoss()
  if (loss !== null) throw nothingToConfirmError(connection, loss)

  if (countdown !== undefined && (trial.pending?.hasCountdown ?? true)) {
    // Request a new prompt, because the last one may be stale
    await connection.run('', limits)
    if (connection.hasCountdown) return null
    trial.set(null)
    throw nothingToConfirmError(connection)
  }

  if (trial.pending !== null) return trial.pending.name
  if (unconfirmed === undefined && confirmsInMode) throw nothingToConfirmError(connection)
  if (unconfirmed === undefined) return null

  await enterStartMode()
  const { text } = await connection.run(unconfirmed.command, limits)
  const names = text.split('\n').flatMap((line) => line.match(unconfirmed.name)?.[1] ?? [])
  const own = names.find((name) => name.startsWith(CANDIDATE_PREFIX))
  if (own === undefined) throw nothingToConfirmError(connection)
  return own
}

function nothingToConfirmError({ name: device, profile }: Connection, loss?: string): NothingToConfirm {
  const { unconfirmed, confirmsInMode } = profile.configuration ?? {}
  const which = confirmsInMode ? ' of this session' : unconfirmed === undefined ? '' : ' of this package'
  const reason = loss ?? `No trial commit${which} is pending on ${device}. It may have been rolled back`
  return new NothingToConfirm(`${reason}. Nothing was confirmed`, { device })
}
