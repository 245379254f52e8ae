import { types } from 'node:util'
import { warnOnce } from './warn-once.ts'

/** The set of an options type's keys. The compiler reports missing and extra names. */
export type OptionNames<Options> = Readonly<Record<keyof Options, true>>

/**
 * Rejects unknown options, because a misspelt option would otherwise be ignored in plain JavaScript.
 * Warns of a promise, which has no keys, and so passes for empty options.
 *
 * @throws TypeError if `options` is not an object, or has an unknown key
 */
export function checkOptionNames(options: object, names: Readonly<Record<string, true>>): void {
  if (typeof options !== 'object' || options === null || Symbol.iterator in options)
    throw new TypeError(`options must be an object, such as { ${Object.keys(names)[0]}: … }`)
  if (types.isPromise(options)) {
    const text = `The options (${Object.keys(names).join(', ')}) are ignored, because they are a promise. Await it first`
    warnOnce('CZMQ_ENGINE_IGNORED_OPTIONS', text, text)
  }
  const unknownName = Object.keys(options).find((name) => !Object.hasOwn(names, name))
  if (unknownName !== undefined)
    throw new TypeError(
      `There is no option ${unknownName}. The valid options are ${Object.keys(names).join(', ')}`,
    )
}
