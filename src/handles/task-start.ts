import { invalidValue } from '../common/errors.ts'
import type { TaskStart } from '../raw/compat/tasks.ts'
import { holdsCObject } from './handle.ts'

/**
 * Describes a task that gets handles.
 *
 * @throws TypeError `ERR_INVALID_ARG_VALUE` if `args` contains a handle or a socket, which would arrive as an empty object.
 */
export function taskStart(task: unknown, args: unknown): TaskStart {
  // A Set also iterates over the values that are added meanwhile
  const values = new Set([args])
  for (const value of values) {
    if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) continue
    if (holdsCObject(value))
      throw invalidValue(
        'args',
        'contains a handle or a socket, which only this thread can use. Pass an endpoint instead',
      )
    for (const each of value instanceof Map || value instanceof Set ? value.values() : Object.values(value))
      if (typeof each === 'object') values.add(each)
  }
  return { task, args, api: 'handles' }
}
