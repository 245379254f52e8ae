import type { Configuration } from '../config/configuration.ts'
import type { Rule } from '../session/machine.ts'
import type { Mode } from '../session/modes.ts'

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
  /** Commands that change the prompt, or start a program with another one. */
  relearn?: readonly RegExp[]
  /** Lines that the device prints by itself, also behind a prompt. */
  logs?: readonly RegExp[]
  /** How the device is configured. It needs a mode `config`. */
  configuration?: Readonly<Configuration>
}

/** A driver that has been checked. */
export interface Driver extends Readonly<DriverData> {
  readonly checked: true
}
