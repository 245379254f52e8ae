/** The token that a static method such as `start` passes to the private constructor of its class. */
export const FROM_FACTORY: unique symbol = Symbol('from factory')

/**
 * Throws unless the class's own factory has called the constructor. JavaScript does not enforce private
 * constructors.
 */
export function checkFactory(permit: unknown, name: string, factory: string): void {
  if (permit === FROM_FACTORY) return
  const error = new TypeError(`${name} cannot be created with new. Use await ${name}.${factory}(…)`)
  throw Object.assign(error, { code: 'ERR_ILLEGAL_CONSTRUCTOR' })
}
