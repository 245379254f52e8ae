import type { Configuration } from '../config/configuration.ts'
import type { Rule } from '../session/machine.ts'
import type { Mode } from '../session/modes.ts'
import type { Check } from '../session/refusal.ts'
import type { Transfer } from '../transfer/types.ts'

/** Describes how to read a device's whole configuration. */
export interface Backup {
  /**
   * The commands that show the configuration, the most complete one first. The first one that succeeds and
   * prints something is used. If the account is denied a command, the next one is tried only if the caller
   * does not need the secrets.
   */
  commands: readonly string[]
  /** The mode in which the commands run; `start` by default. */
  mode?: string
  /** The last line of a complete configuration, apart from volatile lines. */
  end?: RegExp
  /** If set, `end` is required only of a configuration that has a line matching this pattern. */
  begin?: RegExp
  /** Lines that indicate that the device has omitted part of the configuration. */
  omissions?: readonly RegExp[]
  /**
   * Patterns that show that the account may not read secrets, which fails the backup. They are matched against
   * the command, a line break, and the whole output.
   */
  withheld?: readonly RegExp[]
  /** Lines that change on their own, such as timestamps. They are removed from the backup. */
  volatile?: readonly RegExp[]
  /**
   * Patterns for secrets, in addition to the built-in ones. A pattern's first group is kept, and the rest of
   * its match is masked. `within` limits the search to the text that it matches.
   */
  secrets?: readonly (RegExp | { within: RegExp; secret: RegExp })[]
}

/** Describes how `detect()` recognises a device. */
export interface Detection {
  /** A read-only command. If the driver has a shell mode, the command is sent only to shells. */
  command: string
  /** The pattern that the whole output is matched against. */
  output: RegExp
  /** If set, the command is sent only if the prompt matches. */
  prompt?: RegExp
}

/**
 * The description of a kind of device. A driver is plain data, and inherits omitted fields from the driver
 * that it extends.
 */
export interface DriverData {
  /** The driver's name. It appears in URLs, so use letters, digits and "-". */
  name: string
  /** The names that other tools use for the same platform. */
  aliases?: readonly string[]
  /** The driver to inherit from; `common` by default. */
  extends?: string
  /** The modes of the device, by name: `exec`, `privileged`, `config`. */
  modes?: Readonly<Record<string, Mode>>
  /**
   * The mode in which commands run. If its secrets are missing, commands run in the mode where the login
   * ends.
   */
  start?: string
  /** Commands that are sent in the `start` mode after each login, for example to turn the pager off. */
  setUp?: readonly string[]
  /** Commands that are sent before a session is closed. */
  tearDown?: readonly string[]
  /** Rules for answering the device's questions. A rule replaces an inherited rule of the same name. */
  rules?: Readonly<Record<string, Rule>>
  /** Patterns for the lines with which the device refuses a command. */
  refusals?: readonly RegExp[]
  /**
   * Patterns for the messages that the device prints after accepted configuration lines, commits and saves.
   * All matched lines are accepted, and a pattern may span several lines. Inherited remarks also apply.
   */
  remarks?: readonly RegExp[]
  /** Success and failure patterns for particular commands, such as commits and saves. */
  checks?: readonly Check[]
  /** Commands that change the prompt, or start a program with its own prompt. */
  relearn?: readonly RegExp[]
  /**
   * Commands that switch the user on a command line other than a Unix shell. If such a command asks
   * `Password:`, `secrets.su` is sent.
   */
  suCommands?: readonly RegExp[]
  /** Unsolicited log lines, which the device may print even after a prompt. */
  logs?: readonly RegExp[]
  /** The commands for configuring the device. Lines are sent in the mode `config`, if a step leads there. */
  configuration?: Readonly<Configuration>
  /** The commands for reading the whole configuration. */
  backup?: Readonly<Backup>
  /** The settings with which `upload` and `download` verify a file and quote its name. */
  transfer?: Readonly<Transfer>
  /** The command and output that identify the device. Not inherited. */
  detect?: Readonly<Detection>
  /**
   * Drivers that take over if the first prompt, including the line above it, matches their pattern. Not
   * inherited.
   */
  variants?: Readonly<Record<string, RegExp>>
}

/** A validated driver. */
export interface Driver extends Readonly<DriverData> {
  /** Marks a driver that has passed validation. */
  readonly checked: true
}
