import { CzmqError } from '../../common/errors.ts'

/**
 * Maps each socket type to its class. `by-type.ts` fills the table. It exists for the modules that the
 * classes depend on, which cannot import the classes in turn.
 */

/** A socket class that is not abstract. */
export type ConcreteClass = new (options?: object) => object

const classes = new Map<unknown, ConcreteClass>()

/** Registers the class of a socket type. */
export function registerSocketClass(type: number, socketClass: ConcreteClass): void {
  classes.set(type, socketClass)
}

/**
 * Returns the class of a socket type.
 *
 * @throws {@link CzmqError} `ERR_CZMQ_SOCKET_TYPE` if the type has no class.
 */
export function classOf(type: unknown): ConcreteClass {
  const found = classes.get(type)
  if (!found) throw new CzmqError('ERR_CZMQ_SOCKET_TYPE', 'This socket type has no asynchronous socket class')
  return found
}
