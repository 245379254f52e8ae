import type { Rule } from './machine.ts'
import type { Modes } from './modes.ts'
import type { Check } from './refusal.ts'

/** The part of a driver that a session needs. */
export interface Behaviour {
  readonly modes: Modes
  /** The mode in which commands run, or null for the mode in which the login ends. */
  readonly start: string | null
  /** Commands that are sent after the login, for example to turn the pager off. */
  readonly setUp: readonly string[]
  /** Commands that are sent before the session is closed. */
  readonly tearDown: readonly string[]
  /** Rules for answering questions: the driver's own, followed by each ancestor's. */
  readonly rules: readonly (readonly Rule[])[]
  /** Patterns for the lines with which the device refuses a command. */
  readonly refusals: readonly RegExp[]
  /** Patterns for the messages that follow accepted configuration lines, commits and saves. */
  readonly remarks: readonly RegExp[]
  /** Matches the line above each prompt while a trial commit awaits confirmation. */
  readonly countdown: RegExp | undefined
  /** Success and failure patterns for particular commands, such as commits and saves. */
  readonly checks: readonly Check[]
  /** Commands that change the prompt, or start a program with its own prompt. */
  readonly relearn: readonly RegExp[]
  /**
   * Commands that switch the user on a peer that is not a shell. If such a command asks for a password,
   * `secrets.su` is sent.
   */
  readonly suCommands: readonly RegExp[]
  /** Unsolicited log lines, which the device may print even after a prompt. */
  readonly logs: readonly RegExp[]
}
