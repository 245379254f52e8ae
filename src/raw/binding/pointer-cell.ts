import type { Callable } from './declaration.ts'

/**
 * Wraps a function with a parameter like `zframe_t **self_p`, so that koffi gets a reused typed array in place of
 * `[frame]`. koffi takes ten times as long to copy an ordinary array in and out. Other functions are returned unchanged.
 */
export function withPointerCell(prototype: string, call: Callable): Callable {
  const parameters = prototype.slice(prototype.indexOf('(') + 1).split(', ')
  const index = parameters.findIndex((each) => each.startsWith('_Inout_ void **'))
  if (index === -1 || prototype.includes('...')) return call
  const cell = new BigUint64Array(1)
  // A callback, such as the destructor of a frame, can call the function again
  let isInUse = false
  return (...args) => {
    const ref: unknown = args[index]
    if (isInUse || !Array.isArray(ref) || ref.length !== 1 || typeof ref[0] !== 'bigint') return call(...args)
    cell[0] = ref[0]
    args[index] = cell
    isInUse = true
    try {
      return call(...args)
    } finally {
      isInUse = false
      ref[0] = cell[0] || null
    }
  }
}
