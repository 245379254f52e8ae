import { invalidValue } from '../common/errors.ts'
import type { TaskStart } from '../raw/compat/tasks.ts'
import { holdsCObject } from './handle.ts'

/**
 * Returns the start parameters of a task that receives handles rather than pointers.
 *
 * @throws TypeError `ERR_INVALID_ARG_VALUE` if `args` contains a handle or a socket, which would arrive as an
 *   empty object.
 */
export function taskStart(task: unknown, args: unknown): TaskStart {
  // Iterating over a Set also visits values that are added during the loop
  const values = new Set([args])
  for (const value of values) {
    if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) continue
    if (holdsCObject(value))
      throw invalidValue(
        'args',
        'contains a handle or a socket, which only this thread can use. Pass an endpoint instead, or for a certificate its path or its keys',
      )
    for (const each of value instanceof Map || value instanceof Set ? value.values() : Object.values(value))
      if (typeof each === 'object') values.add(each)
  }
  return { task, args, api: 'handles' }
}
