// Defines the command-line options for settings, and parses their values.

import { type Command, InvalidArgumentError } from 'commander'
import { DEFAULT_NAMESERVER, flagName, SETTINGS, type Setting, type SettingName, timeOf } from './settings.ts'

const SHORT: { [Name in SettingName]?: string } = {
  nameserver: 'n',
  address: 'a',
  service: 's',
  timeout: 't',
}

/** The defaults that individual commands override, for the help. */
const DEFAULTS: Readonly<Record<string, { [Name in SettingName]?: string }>> = {
  ns: { address: DEFAULT_NAMESERVER, service: '/org/pycom/nameserver' },
  run: { nameserver: 'none' },
  echo: { nameserver: 'none' },
  pyro: { timeout: 'no limit' },
}

/** Adds the options for these settings, and `--config`. */
export function withSettings(made: Command, names: readonly SettingName[]): void {
  made.option('--config <file>', 'a JSON file of settings')
  for (const name of new Set(names)) {
    const { kind } = SETTINGS[name]
    const what = helpOf(name, made.name())
    const letter = SHORT[name] === undefined ? '' : `-${SHORT[name]}, `
    const flag = `${letter}--${flagName(name)}`
    if (kind === 'switch') made.option(flag, what)
    else if (kind === 'list') made.option(`${flag} <${name}>`, what, several)
    else if (kind === 'number') made.option(`${flag} <number>`, what, numeric)
    else if (kind === 'time') made.option(`${flag} <time>`, what, duration)
    else made.option(`${flag} <${kind === 'objects' ? 'json' : name}>`, what)
  }
}

function helpOf(name: SettingName, command: string): string {
  const { kind, what, byDefault }: Setting = SETTINGS[name]
  const standard = DEFAULTS[command]?.[name] ?? byDefault
  const notes = [kind === 'list' && 'can be repeated', standard && `default: ${standard}`].filter(Boolean)
  return notes.length === 0 ? what : `${what} (${notes.join('; ')})`
}

/** Parses the value of an option as milliseconds. */
export function duration(text: string): number {
  const value = timeOf(text)
  if (!(value >= 0))
    throw new InvalidArgumentError('Use a number of milliseconds, or a time such as 500ms, 2s or 1m.')
  return value
}

/** Collects the values of an option that can be repeated. */
export function several(text: string, before: string[] | undefined): string[] {
  return [...(before ?? []), text]
}

function numeric(text: string): number {
  const value = Number(text)
  if (text.trim() === '' || !(value >= 0)) throw new InvalidArgumentError('Use a number, 0 or more.')
  return value
}
