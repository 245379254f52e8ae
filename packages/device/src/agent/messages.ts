import type { BackupOptions } from '../device/backup.ts'
import type { Caller } from '../device/caller.ts'
import type { CommandOptions, ConfigureOptions } from '../device/options.ts'
import type { ReplyParts } from '../device/reply.ts'
import { isSessionState } from '../device/session-state.ts'
import type { Warning } from '../device/warnings.ts'
import { findSlowPart } from '../drivers/repetition.ts'
import { readSecret, secret } from '../target/secret.ts'
import type { CopyOutcome } from '../transfer/types.ts'
import type { SentExec } from './exec.ts'
import type { SentTransfer } from './transfers.ts'

/** The interface that agents provide. */
export const DEVICE_INTERFACE = 'org.czmq.device'

/** The version of {@link AgentApi}. A client refuses an agent with a lower one. */
export const API_VERSION = 6

/** The result of a call to an agent, with the device's current state. */
export interface AgentResult<T> {
  readonly value: T
  readonly mode: string | null
  readonly reached: string | null
  /** Warnings for the client to emit. */
  readonly warnings: readonly Warning[]
  /** The value that the client sends as `caller` with its next call. Errors also carry this value. */
  readonly caller?: Caller
}

/**
 * The remote methods of an agent. `device` is the device's name, and `caller` holds the session state that
 * the client relies on. The client stores this state, so that another agent can restore it or report its
 * loss. Generic clients, such as `czmq-remote call`, omit `caller`, and are treated as a single caller.
 * The argument `unused` is ignored, but peers of 0.6.0 send and expect `caller` after it.
 */
export interface AgentApi {
  version(): number
  /** Whether the device is in the agent's inventory. */
  has(device: string): boolean
  call(device: string, command: string, options?: SentOptions, caller?: Caller): Promise<AgentResult<string>>
  run(
    device: string,
    command: string,
    options?: SentOptions,
    caller?: Caller,
  ): Promise<AgentResult<ReplyParts>>
  exec(device: string, command: string, sent: SentExec, caller?: Caller): Promise<AgentResult<ReplyParts>>
  configure(
    device: string,
    lines: string | readonly string[],
    options?: SentConfigureOptions,
    caller?: Caller,
  ): Promise<AgentResult<ReplyParts[]>>
  confirm(device: string, options?: SentConfigureOptions, caller?: Caller): Promise<AgentResult<ReplyParts[]>>
  diff(
    device: string,
    wanted: string | readonly string[],
    options?: SentOptions,
    caller?: Caller,
  ): Promise<AgentResult<string[]>>
  save(
    device: string,
    options?: SentConfigureOptions,
    unused?: unknown,
    caller?: Caller,
  ): Promise<AgentResult<null>>
  backup(
    device: string,
    options?: SentOptions & Pick<BackupOptions, 'secrets'>,
    caller?: Caller,
  ): Promise<AgentResult<string>>
  detect(device: string, caller?: Caller): Promise<AgentResult<string>>
  transfer(device: string, sent: SentTransfer, caller?: Caller): Promise<AgentResult<CopyOutcome>>
  enter(device: string, mode: string, caller?: Caller): Promise<AgentResult<null>>
  open(device: string, caller?: Caller): Promise<AgentResult<null>>
  close(device: string, unused?: unknown, caller?: Caller): Promise<AgentResult<null>>
}

/** Validates a `Caller` object from a peer. Returns a copy, or null if the value is missing or invalid. */
export function readCaller(sent: unknown): Caller | null {
  const { epoch, state } = Object(sent)
  return typeof epoch === 'string' && (state === null || isSessionState(state)) ? { epoch, state } : null
}

/** Command options as they are sent. The signal is left out, because it cancels the remote call instead. */
export interface SentOptions extends Omit<CommandOptions, 'signal' | 'answers'> {
  readonly answers?: readonly SentAnswer[]
}

export type SentConfigureOptions = SentOptions & Omit<ConfigureOptions, keyof CommandOptions>

/** An answer to a question of the device. A secret is sent in `secret`, a field that logs redact. */
interface SentAnswer {
  readonly question: RegExp
  readonly answer?: string
  readonly secret?: string
}

/**
 * Converts command options to the form that is sent to an agent.
 *
 * @throws SecretMissing if a secret among the answers cannot be read here
 */
export async function serializeOptions({
  signal: _,
  answers,
  ...others
}: CommandOptions): Promise<SentOptions> {
  if (answers === undefined) return others
  const sent = answers.map(
    async ([question, answer]): Promise<SentAnswer> =>
      typeof answer === 'string'
        ? { question, answer }
        : { question, secret: await readSecret(answer, 'answer') },
  )
  return { ...others, answers: await Promise.all(sent) }
}

/**
 * Rebuilds the command options from their serialised form.
 *
 * @throws TypeError for a pattern so slow that it could block all of the agent's devices
 */
export function restoreOptions(sent: SentOptions | undefined, signal: AbortSignal): CommandOptions {
  const { answers, timeout, newPrompt } = sent ?? {}
  checkPatterns(answers?.map(({ question }) => question))
  return {
    signal,
    ...(timeout !== undefined && { timeout }),
    ...(newPrompt !== undefined && { newPrompt }),
    ...(answers && {
      answers: answers.map(({ question, answer, secret: hidden }) => [
        question,
        hidden === undefined ? (answer ?? '') : secret(hidden),
      ]),
    }),
  }
}

/** Like {@link restoreOptions}, for a call that changes the configuration. */
export function restoreChangeOptions(
  sent: SentConfigureOptions | undefined,
  signal: AbortSignal,
): ConfigureOptions {
  const { onError, onUnclear, remarks, confirm, save } = sent ?? {}
  checkPatterns(remarks)
  const own = Object.entries({ onError, onUnclear, remarks, confirm, save })
  return {
    ...restoreOptions(sent, signal),
    ...Object.fromEntries(own.filter(([, value]) => value !== undefined)),
  }
}

function checkPatterns(patterns: readonly RegExp[] = []): void {
  const slow = patterns.find((each) => findSlowPart(each) !== null)
  if (slow !== undefined)
    throw new TypeError(
      `${slow} has nested quantifiers, which can take forever. Do not repeat a group that contains a repetition`,
    )
}
