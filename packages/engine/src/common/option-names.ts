/** The set of an options type's keys. The compiler reports missing and extra names. */
export type OptionNames<Options> = Readonly<Record<keyof Options, true>>

/**
 * Rejects unknown options, because a misspelt option would otherwise be ignored in plain JavaScript.
 *
 * @throws TypeError if `options` is not an object, or has an unknown key
 */
export function checkOptionNames(options: object, names: Readonly<Record<string, true>>): void {
  if (typeof options !== 'object' || options === null || Symbol.iterator in options)
    throw new TypeError(`options must be an object, such as { ${Object.keys(names)[0]}: … }`)
  const unknownName = Object.keys(options).find((name) => !Object.hasOwn(names, name))
  if (unknownName !== undefined)
    throw new TypeError(
      `There is no option ${unknownName}. The valid options are ${Object.keys(names).join(', ')}`,
    )
}
