import { setTimeout } from 'node:timers/promises'
import { JobNotices } from './job-notices.ts'
import type { SessionParts, SharedParts } from './parts.ts'
import { Shell } from './shell.ts'
import { ShellPrompt, type ShellState } from './shell-prompt.ts'
import { buildSetup, type Dialect, detectDialectFromReply } from './shell-setup.ts'
import { findTraits } from './shell-traits.ts'

/**
 * The minimum time in ms between starting a background job and closing the session. The delay is needed
 * because the prompt may appear before `nohup` has begun to ignore SIGHUP.
 */
const JOB_START_MS = 250

/** Sends one line of the shell setup. Resolves to true if the shell then shows this package's prompt. */
type SetupSender = (line: string, newPrompt: 'late' | null) => Promise<boolean>

/** The nested shells of a session, from the login shell to the innermost shell. */
export class ShellStack {
  readonly shared: SharedParts
  readonly #shells: Shell[] = []
  #lastId = 0
  #dialect: Dialect = 'posix'

  constructor(parts: SessionParts, send: SharedParts['send']) {
    const ourPrompt = new ShellPrompt()
    const jobNotices = new JobNotices()
    this.shared = { ...parts, send, ourPrompt, jobNotices, hasEcho: false, lastJobTime: null }
  }

  /** Returns the shell that has printed a prompt, and marks any shells nested in that shell as ended. */
  select(state: ShellState): Shell {
    const top = this.#shells.at(-1)
    // The continuation prompt has no shell ID, so assume the innermost shell
    if (state.status === '+' && top !== undefined) return top
    // If the innermost shell has no ID, drop its entry, because no prompt can be matched to it. The ID is
    // missing if the shell has inherited our prompt, or if a transcript without IDs is replayed
    if (top?.state.id === null) this.#shells.pop()
    const known = this.#shells.findLast((each) => each.state.id === state.id)
    while (known !== undefined && this.#shells.at(-1) !== known) this.leave()
    if (known !== undefined) return Object.assign(known, { state })
    const shell = new Shell(state, findTraits(state.kind, this.#dialect), this.shared)
    this.#shells.push(shell)
    return shell
  }

  /** Records that the innermost shell has ended. */
  leave(): void {
    const shell = this.#shells.pop()
    if (shell !== undefined) shell.hasEnded = true
  }

  /**
   * Sends the shell setup commands in the dialect `first`. If our prompt does not appear, detects the
   * shell's dialect from the reply, and tries again.
   */
  async setUp(first: Dialect, knownId: number | null, send: SetupSender): Promise<void> {
    const { terminal, ourPrompt, recording } = this.shared
    const recorded = () => recording?.nextSetup?.replaceAll('<mark>', ourPrompt.mark)
    const id = knownId ?? ++this.#lastId
    const tried = new Set<Dialect>()
    for (this.#dialect = first; !tried.has(this.#dialect);) {
      tried.add(this.#dialect)
      const [prompt = '', environment] = buildSetup(this.#dialect, ourPrompt.mark, id)
      if (await send(recorded() ?? prompt, 'late')) {
        // In some transcripts, the setup has only one line
        const second = recording ? recorded() : environment
        if (second !== undefined) await send(second, null)
        return
      }
      this.#dialect = detectDialectFromReply(terminal.screen.last(20).join('\n')) ?? 'posix'
    }
  }

  /** Gives the latest background job time to start. */
  async waitForJobs(): Promise<void> {
    const { lastJobTime, recording } = this.shared
    const delay = lastJobTime === null ? 0 : lastJobTime + JOB_START_MS - performance.now()
    if (delay > 0 && !recording) await setTimeout(delay)
  }
}
