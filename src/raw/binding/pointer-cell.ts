import type { Callable } from './declaration.ts'

/**
 * Speeds up a function with a parameter like `zframe_t **self_p`. The caller passes `[frame]`, and the
 * wrapper passes koffi a reused typed array (the cell) instead. koffi would take ten times as long to copy an
 * ordinary array in and out. A function without such a parameter is returned unchanged.
 */
export function withPointerCell(prototype: string, call: Callable): Callable {
  const parameters = prototype.slice(prototype.indexOf('(') + 1, -1).split(', ')
  const index = parameters.findIndex((each) => each.startsWith('_Inout_ void **'))
  if (index === -1 || index > 1 || parameters.length > 3 || parameters.includes('...')) return call

  const cell = new BigUint64Array(1)
  const words = new Uint32Array(cell.buffer)
  const callWith = withArity(parameters.length, call)
  // A callback, such as a frame's destructor, can call the function again while the cell is in use
  let isInUse = false

  return (first, second, third) => {
    const ref: unknown = index === 0 ? first : second
    if (isInUse || !Array.isArray(ref) || ref.length !== 1 || typeof ref[0] !== 'bigint')
      return callWith(first, second, third)

    cell[0] = ref[0]
    isInUse = true
    try {
      return index === 0 ? callWith(cell, second, third) : callWith(first, cell, third)
    } finally {
      isInUse = false
      ref[0] = words[0] === 0 && words[1] === 0 ? null : cell[0]
    }
  }
}

/**
 * Wraps a function with a fixed arity. koffi requires the exact number of arguments, and spreading an array
 * is slow.
 */
function withArity(count: number, call: Callable): Callable {
  if (count === 1) return (first) => call(first)
  return count === 2 ? (first, second) => call(first, second) : call
}
