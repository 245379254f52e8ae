/** The unknown names for which a warning has been emitted. */
const reportedNames = new Set<string>()
/** Limits the memory used if a program generates names dynamically. */
const MAX_REPORTED = 1000

/**
 * Checks the keys of an object of fields or options. A misspelling of a known key throws. Any other unknown
 * key causes a warning, once per process.
 *
 * @param what the kind of name, such as `option of configure()`
 * @throws TypeError for a name that differs from a known one only in letter case, `_` or `-`
 */
export function checkNames(what: string, given: object, known: readonly string[]): void {
  if (typeof given === 'string')
    throw new TypeError(`Each ${what} needs a name. Pass an object instead of a string`)
  for (const name of findUnknownNames(what, given, known)) {
    const message = `${JSON.stringify(name)} is not a known ${what}, and is ignored. Valid names: ${known.join(', ')}`
    if (reportedNames.has(message) || reportedNames.size >= MAX_REPORTED) continue
    reportedNames.add(message)
    process.emitWarning(message, { code: 'CZMQ_DEVICE_UNKNOWN_NAME' })
  }
}

/** Throws for a misspelt name like `checkNames`, and returns the other unknown names. */
export function findUnknownNames(what: string, given: object, known: readonly string[]): string[] {
  const unknown = Object.keys(given).filter((name) => !known.includes(name))
  for (const name of unknown) {
    const meant = known.find((each) => foldName(each) === foldName(name))
    if (meant !== undefined)
      throw new TypeError(`${JSON.stringify(name)} is not a known ${what}. Write ${meant}`)
  }
  return unknown
}

function foldName(name: string): string {
  return name.toLowerCase().replace(/[_-]/g, '')
}
