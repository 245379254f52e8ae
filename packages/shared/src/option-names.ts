import { types } from 'node:util'
import { mayHoldKey } from './private-keys.ts'
import { findNearestName } from './suggestions.ts'

/** The valid names of options: a list, or the keys of a table. */
export type KnownNames = readonly string[] | Readonly<Record<string, unknown>>

/** How a package reports invalid options. */
export interface OptionErrors {
  /** What takes the options. It begins the message. */
  readonly subject: string
  readonly createError: (message: string) => Error
  /** The advice for an unknown option that resembles no known one. By default, it lists the options. */
  readonly remedy?: string | undefined
}

/** Rejects unknown options, because ignoring a misspelt one could leave a service unprotected, or change a device. */
export function refuseUnknownOptions(options: object, known: KnownNames, errors: OptionErrors): void {
  refusePromise(options, errors)
  // A signal has no keys either
  if (options instanceof AbortSignal)
    throw errors.createError(`${errors.subject} was given an AbortSignal instead of options: pass { signal }`)

  for (const name of Object.keys(options)) {
    const isKnown = Array.isArray(known) ? known.includes(name) : Object.hasOwn(known, name)
    if (!isKnown) throw createUnknownOptionError(name, known, errors)
  }
}

/** Throws for a forgotten `await`. A promise has no keys, so it would pass for empty options. */
export function refusePromise(options: unknown, { subject, createError }: OptionErrors): void {
  if (types.isPromise(options)) throw createError(`${subject} was given a promise: await it`)
}

/** Returns the error for an unknown option. It shows no value, and no name that may be a key. */
export function createUnknownOptionError(name: string, known: KnownNames, errors: OptionErrors): Error {
  const text = `${errors.subject} has no option ${mayHoldKey(name) ? 'whose name looks like a key' : `'${name}'`}`
  const names: readonly string[] = Array.isArray(known) ? known : Object.keys(known)
  const nearestName = findNearestName(name, names)
  if (nearestName !== undefined) return errors.createError(`${text}; did you mean '${nearestName}'?`)
  return errors.createError(`${text}. ${errors.remedy ?? `Use only these: ${names.join(', ')}`}`)
}
