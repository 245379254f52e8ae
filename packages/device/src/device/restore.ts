import { Cancelled, ConnectionLost, DeviceError } from '../target/errors.ts'
import type { SessionStateTracker } from './continuity.ts'
import type { Endpoint } from './endpoint.ts'
import type { CallLimits } from './options.ts'
import { describeLostState, formatLoss, type SessionState } from './session-state.ts'

interface Restorable {
  readonly mode: string | null
  readonly endpoint: Endpoint
  readonly stateTracker: SessionStateTracker
  enter(mode: string, limits: CallLimits): Promise<void>
  run(command: string, limits: CallLimits): Promise<{ ok: boolean }>
}

/**
 * Restores the mode and working directory of an earlier session. If restoring is cancelled or the connection
 * is lost, the state is kept, so that the next call can try again.
 */
export async function restoreState(
  target: Restorable,
  state: SessionState,
  limits: CallLimits,
): Promise<void> {
  const { stateTracker, endpoint } = target
  let isDirectoryLost = false
  try {
    await stateTracker.restoreDuring(state, async () => {
      if (state.mode !== target.mode) await target.enter(state.mode, limits)
      for (const each of state.cdCommands) isDirectoryLost ||= !(await target.run(each, limits)).ok
      if (isDirectoryLost) throw stateLostError(endpoint, "the shell's directory")
    })
  } catch (error) {
    const isTemporary = !isDirectoryLost && (error instanceof Cancelled || error instanceof ConnectionLost)
    if (!isTemporary) stateTracker.forget()
    if (!(error instanceof DeviceError)) throw error
    if (!isTemporary && !isDirectoryLost)
      error.message = `${error.message.replace(/\.$/, '')}. ${formatLoss(endpoint.name, describeLostState(state))}`
    throw Object.assign(error, { delivered: false })
  }
}

export function stateLostError(endpoint: Endpoint, what: string): ConnectionLost {
  return new ConnectionLost(formatLoss(endpoint.name, what), endpoint.describeState(null, false))
}
