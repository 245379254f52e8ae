import type { Callable } from '../binding/declaration.ts'
import type { Pointer } from '../types.ts'
import { FreeFunctions } from './free-functions.ts'
import { adjustUserCount } from './trampolines.ts'

/** Records the callbacks and settings of each list and hash table. */

/** The roles that a container's callbacks can have. */
export type Role =
  'destructor' | 'duplicator' | 'comparator' | 'keyDestructor' | 'keyDuplicator' | 'keyComparator' | 'hasher'

export interface Container {
  /** The callbacks as the program passed them; null if the program has removed one. */
  readonly functions: { [role in Role]?: Callable | Pointer | null }
  readonly freeFunctions: FreeFunctions
  isAutofree: boolean
}

const containers = new Map<unknown, Container>()

/** Returns the state of a container; undefined if the program has set nothing. */
export function findContainer(self: unknown): Container | undefined {
  return containers.size === 0 ? undefined : containers.get(self)
}

/** Returns the state of a container, and creates it if necessary. */
export function getOrCreateContainer(self: Pointer): Container {
  return containers.getOrInsertComputed(self, () => {
    adjustUserCount(1)
    return { functions: {}, freeFunctions: new FreeFunctions(), isAutofree: false }
  })
}

/** Drops the state of the container at this address, if any. */
export function forgetContainer(self: unknown): void {
  if (containers.size > 0 && containers.delete(self)) adjustUserCount(-1)
}
