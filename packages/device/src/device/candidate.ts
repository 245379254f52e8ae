// Keeps lines that do not belong to a change out of its commit: those of other users, and those of a failed change.

import type { Configuration } from '../config/configuration.ts'
import { DeviceError } from '../target/errors.ts'
import type { Connection } from './connection.ts'
import { type CallLimits, cleanupLimitsOf } from './options.ts'

/**
 * Matches the line, such as `[edit]`, that a device prints above its prompt at the top level of a
 * configuration.
 */
const TOP_LEVEL_LINE = /\[(edit|\/|\w+:\/)?\]\n/
const UNCHECKED_MESSAGE =
  'No line was sent, because the commit could include the changes of other users. Allow this command for the account'

/**
 * Checks that a candidate configuration which all users share is empty. Another user's changes would be
 * committed or discarded together with ours.
 *
 * @throws CommandFailed if it has changes, or if the device refuses to show them
 */
export async function checkNoPendingChanges(
  connection: Connection,
  { pending, changes = /\S/ }: Configuration,
  limits: CallLimits,
): Promise<void> {
  if (pending === undefined) return
  const reply = connection.replyFactory.forCommand(await connection.exchange(pending, limits))
  const isRefused = !reply.ok && !connection.replaysLenientFormat
  if (!isRefused && reply.text.search(changes) < 0) return

  const error = connection.replyFactory.refusalError(reply)
  error.message = isRefused
    ? `${error.message.replace(/[.:]$/, '')}. ${UNCHECKED_MESSAGE}`
    : `${connection.name} has uncommitted changes, so no line was sent. Commit or discard them first`
  throw error
}

/**
 * Discards the candidate of a change that has failed with `error`. If the device refuses, adds that to the error,
 * and ends the session. Otherwise the session's next change would commit the lines of the failed one.
 */
export async function discardCandidate(
  connection: Connection,
  { discard, top, commitIn, answers = [] }: Configuration,
  { error, limits: ownLimits }: { error: unknown; limits: CallLimits },
): Promise<void> {
  if (discard === undefined || connection.mode === null) return
  const limits = cleanupLimitsOf(ownLimits)

  // Go to where the command discards the whole candidate
  if (commitIn !== undefined) await connection.enter(commitIn, limits)
  else if (connection.mode !== 'config' && connection.profile.behaviour.modes.leadsTo('config')) return
  if (top !== undefined && !TOP_LEVEL_LINE.test(connection.prompt)) await connection.run(top, limits)

  const { ok, unclear } = await connection.run(discard, { ...limits, answers })
  if (ok || unclear || connection.replaysLenientFormat) return
  if (error instanceof DeviceError)
    error.message = `${error.message.replace(/\.$/, '')}. The device has also refused ${JSON.stringify(discard)}, so the session was closed. Check the device for uncommitted lines`
  await connection.disconnect()
}
