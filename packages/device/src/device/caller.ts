import type { SessionState } from './session-state.ts'

/**
 * One of the parties that share a device's session: the program itself, a run, a poll, or a client of an
 * agent.
 */
export interface Caller {
  /** The value of `SessionStateTracker.epoch` at the end of this caller's last call. */
  epoch: string
  /** The session's state at the end of this caller's last call, or null if the caller does not rely on it. */
  state: SessionState | null
}

export function createCaller(): Caller {
  return { epoch: '', state: null }
}

/**
 * Returns a caller whose commands are refused with `message`. The message is part of the state, which an
 * agent's client sends with its next call.
 */
export function createRefusedCaller(message: string): Caller {
  const state = { mode: '', unreachablePrompt: null, cdCommands: [], unrepeatable: [], hasVariables: false }
  return { epoch: 'refused', state: { ...state, refusal: message } }
}
