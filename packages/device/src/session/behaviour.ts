import type { Rule } from './machine.ts'
import type { Modes } from './modes.ts'
import type { Check } from './refusal.ts'

/** How a device behaves in a session: the part of a driver that talking to it needs. */
export interface Behaviour {
  readonly modes: Modes
  /** The mode in which commands run, or null for the one that a login leads to. */
  readonly start: string | null
  /** Commands that are sent after the login: pager off, for example. */
  readonly setUp: readonly string[]
  /** Commands that are sent before the session is closed. */
  readonly tearDown: readonly string[]
  /** What to do when the device asks something: the driver's rules, then those of the driver that it extends, and so on. */
  readonly rules: readonly (readonly Rule[])[]
  /** Lines by which the device refuses a command. */
  readonly refusals: readonly RegExp[]
  /** What the device says about configuration lines, commits and saves that it has accepted. */
  readonly remarks: readonly RegExp[]
  /** The line that stands above each prompt while a trial commit waits to be confirmed. */
  readonly countdown: RegExp | undefined
  /** How replies to commits, saves and the like are judged. */
  readonly checks: readonly Check[]
  /** Commands that change the prompt, or start a program with another one. */
  readonly relearn: readonly RegExp[]
  /** Lines that the device prints by itself, also behind a prompt. */
  readonly logs: readonly RegExp[]
}
