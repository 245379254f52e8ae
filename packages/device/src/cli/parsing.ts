import { existsSync } from 'node:fs'
import { InvalidArgumentError } from 'commander'
import { isEncoding } from '../target/encoding.ts'

/** Texts of the command line, as values. What is wrong is an error of usage. */

const UNITS: Readonly<Record<string, number>> = { '': 1, ms: 1, s: 1000, m: 60_000, h: 3_600_000 }
/** The longest that a timer takes. */
const LONGEST = 2 ** 31 - 1

/** `'500'`, `'500ms'`, `'2s'` or `'1.5m'`, in ms. */
export function duration(text: string): number {
  const [, number = '', unit = ''] = /^(\d+(?:\.\d+)?)(ms|s|m|h|)$/.exec(text) ?? []
  const milliseconds = Math.round(Number(number) * (UNITS[unit] ?? 0))
  if (milliseconds < 1 || milliseconds > LONGEST)
    throw new InvalidArgumentError('Use a time such as 500ms, 30s or 5m. A number alone is in ms.')
  return milliseconds
}

/** `'5'`, `'5m'`, `'300s'` or `'1h'`, in whole minutes. */
export function minutes(text: string): number {
  const value = /^\d+$/.test(text) ? positive(text) : duration(text) / 60_000
  if (!Number.isInteger(value)) throw new InvalidArgumentError('Use whole minutes, such as 5 or 5m.')
  return value
}

/** Regular expressions, for options that can be repeated. */
export function patterns(text: string, before: readonly RegExp[] | undefined): RegExp[] {
  try {
    return [...(before ?? []), new RegExp(text)]
  } catch {
    throw new InvalidArgumentError('Use a regular expression.')
  }
}

/** A whole number, 1 or more. */
export function positive(text: string): number {
  const value = Number(text)
  if (!/^\d+$/.test(text) || value < 1 || !Number.isSafeInteger(value))
    throw new InvalidArgumentError('Use a whole number, 1 or more.')
  return value
}

/** For options that can be repeated. */
export function several(text: string, before: readonly string[] | undefined): string[] {
  return [...(before ?? []), text]
}

/** `name=value`, for options that can be repeated. */
export function pairs(
  text: string,
  before: readonly (readonly [string, string])[] | undefined,
): (readonly [string, string])[] {
  const [, name = '', value = ''] = /^([^=]+)=(.*)$/s.exec(text) ?? []
  if (name === '') throw new InvalidArgumentError('Use a field and its value, such as site=rome.')
  return [...(before ?? []), [name, value]]
}

/** `pattern=text`, for questions of devices. */
export function answers(text: string, before: readonly [RegExp, string][] | undefined): [RegExp, string][] {
  const [, pattern = '', answer = ''] = /^([^=]+)=(.*)$/s.exec(text) ?? []
  try {
    if (pattern !== '') return [...(before ?? []), [new RegExp(pattern), answer]]
  } catch {}
  throw new InvalidArgumentError('Use a regular expression and the answer, such as "filename=".')
}

/** The name of an encoding that devices can have. */
export function encoding(name: string): string {
  if (!isEncoding(name)) throw new InvalidArgumentError('Use an encoding such as utf-8, gbk or latin1.')
  return name
}

/** The path of a file that exists: ssh leaves out one that does not. */
export function existingFile(path: string): string {
  if (!existsSync(path)) throw new InvalidArgumentError('There is no such file.')
  return path
}

/** The name of an environment variable that is set: the value itself is read when it is needed. */
export function variable(name: string): string {
  if (process.env[name] === undefined)
    throw new InvalidArgumentError('There is no environment variable of this name.')
  return name
}
