// Checks what callers pass to engines, so a mistake is an error at its call and not one in another process.

/** How errors name a value that is not what it should be. */
export function shown(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value.length > 40 ? `${value.slice(0, 40)}…` : value)
  if (value === null || typeof value !== 'object')
    return typeof value === 'function' ? 'a function' : String(value)
  return Array.isArray(value) ? 'an array' : 'an object'
}

/** @throws TypeError if it is not a string with something in it */
export function checkText(name: string, value: unknown): void {
  if (typeof value !== 'string') throw new TypeError(`${name} must be a string, not ${shown(value)}`)
  if (value.trim() === '') throw new TypeError(`${name} must not be empty`)
}

/** @throws TypeError if it is not an array of strings */
export function checkTexts(name: string, value: unknown): void {
  if (!Array.isArray(value)) throw new TypeError(`${name} must be an array of strings, not ${shown(value)}`)
  value.forEach((each, index) => {
    checkText(`${name}[${index}]`, each)
  })
}

/** @throws TypeError if it is not an object with a value for each name */
export function checkValues(values: unknown): void {
  if (!isRecord(values))
    throw new TypeError(
      `values must be an object with names and values, such as { a: 5 }, not ${shown(values)}`,
    )
}

/** @throws TypeError if these are not options */
export function checkRecord(name: string, value: unknown): void {
  if (!isRecord(value)) throw new TypeError(`${name} must be an object, not ${shown(value)}`)
}

/** Whether it is a plain object, of whichever realm. */
function isRecord(value: unknown): value is Record<string, unknown> {
  if (typeof value !== 'object' || value === null) return false
  const prototype = Object.getPrototypeOf(value)
  return prototype === null || Object.getPrototypeOf(prototype) === null
}
