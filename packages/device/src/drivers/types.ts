import type { Configuration } from '../config/configuration.ts'
import type { Rule } from '../session/machine.ts'
import type { Mode } from '../session/modes.ts'
import type { Check } from '../session/refusal.ts'
import type { Transfer } from '../transfer/types.ts'

/** How the whole configuration of a device is read. */
export interface Backup {
  /** Commands that show it. The first one that the device neither refuses nor answers with nothing is used. */
  commands: readonly string[]
  /** The mode for them, if it is not `start`. */
  mode?: string
  /** The last line of a complete configuration, apart from volatile lines. */
  end?: RegExp
  /** If this is set, only a configuration that has such a line needs `end`. */
  begin?: RegExp
  /** Lines by which the device says that it has left out a part of the configuration. */
  omissions?: readonly RegExp[]
  /** Signs that the device has left its secrets out. They are matched against the command, a line break, and the whole output. */
  withheld?: readonly RegExp[]
  /** Lines that change by themselves, and are left out. */
  volatile?: readonly RegExp[]
  /**
   * Secrets besides those that are found on any platform. A pattern's first group stays, and the rest of its match is masked. With
   * `within`, only what that pattern matches is searched.
   */
  secrets?: readonly (RegExp | { within: RegExp; secret: RegExp })[]
}

/** How `detect()` recognises a device. */
export interface Detection {
  /** A command that only reads. That of a driver with a shell is only sent to shells. */
  command: string
  /** It is matched against the whole output. */
  output: RegExp
  /** The command is only sent at such a prompt. */
  prompt?: RegExp
}

/** What is particular about a kind of device. A driver is data: what it leaves out is as in the driver that it extends. */
export interface DriverData {
  /** Letters, digits and "-": it is part of URLs. */
  name: string
  /** Other names, by which the same platform is known elsewhere. */
  aliases?: readonly string[]
  /** The driver that has everything else; `common` by default. */
  extends?: string
  /** The modes of the device, by name: `exec`, `privileged`, `config`. */
  modes?: Readonly<Record<string, Mode>>
  /** The mode in which commands run. Without the secrets for it, it is the one that the login leads to. */
  start?: string
  /** Commands that are sent after each login, in that mode: pager off, for example. */
  setUp?: readonly string[]
  /** Commands that are sent before a session is closed. */
  tearDown?: readonly string[]
  /** What to do when the device asks something. A rule replaces that of the same name in the driver that this one extends. */
  rules?: Readonly<Record<string, Rule>>
  /** Lines by which the device refuses a command. */
  refusals?: readonly RegExp[]
  /**
   * What the device says about configuration lines, commits and saves that it has accepted. The lines that a pattern matches are
   * accepted; it may span several. The remarks of the driver that this one extends apply, too.
   */
  remarks?: readonly RegExp[]
  /** How replies to commits, saves and the like are judged. */
  checks?: readonly Check[]
  /** Commands that change the prompt, or start a program with another one. */
  relearn?: readonly RegExp[]
  /** Lines that the device prints by itself, also behind a prompt. */
  logs?: readonly RegExp[]
  /** How the device is configured. Lines are sent in the mode `config`, if a step leads there. */
  configuration?: Readonly<Configuration>
  /** How the whole configuration is read. */
  backup?: Readonly<Backup>
  /** How `upload` and `download` verify a file, and write its name in a command. */
  transfer?: Readonly<Transfer>
  /** How the device is recognised. It is not inherited. */
  detect?: Readonly<Detection>
  /** Drivers that take over if the prompt after the login, with the line above it, matches their pattern. It is not inherited. */
  variants?: Readonly<Record<string, RegExp>>
}

/** A driver that has been checked. */
export interface Driver extends Readonly<DriverData> {
  readonly checked: true
}
