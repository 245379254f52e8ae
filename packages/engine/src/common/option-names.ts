/** All names of options. The compiler reports one that is missing here, or too many. */
export type OptionNames<Options> = Readonly<Record<keyof Options, true>>

/**
 * An option with a misspelt name would have no effect, and programs in JavaScript have no compiler that finds it.
 *
 * @throws TypeError if these are not options, or one of them does not exist
 */
export function checkNames(options: object, names: Readonly<Record<string, true>>): void {
  if (typeof options !== 'object' || options === null || Symbol.iterator in options)
    throw new TypeError(`options must be an object, such as { ${Object.keys(names)[0]}: … }`)
  const wrong = Object.keys(options).find((name) => !Object.hasOwn(names, name))
  if (wrong !== undefined)
    throw new TypeError(`There is no option ${wrong} here, only ${Object.keys(names).join(', ')}`)
}
