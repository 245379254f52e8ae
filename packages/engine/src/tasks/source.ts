// Registers functions that are sent as source text. Their closures are not sent, and the engine reports any
// missing variable.

import vm from 'node:vm'
import { type AnyFunction, findRegistered, type RegisteredFunction, register } from './known.ts'

/**
 * Returns the registration of a task's function, and creates it if necessary.
 *
 * @throws TypeError if the task is not a function, or has no source
 */
export function resolveFunction(task: AnyFunction): RegisteredFunction {
  if (typeof task !== 'function')
    throw new TypeError(`A task must be a function, not ${task === null ? 'null' : typeof task}`)
  return findRegistered(task) ?? registerSource(task)
}

/**
 * Matches the source of a getter or setter. It also matches the arrow function `get => …`, so test for
 * expressions first.
 */
const ACCESSOR = /^[gs]et\s*[^\s(]/

function registerSource(task: AnyFunction): RegisteredFunction {
  const source = Function.prototype.toString.call(task)
  const define = () => ({ kind: 'source', code: toExpression(task, stripInstrumentation(source)) }) as const
  return register(task, { name: task.name || 'the function', language: 'node', source, define })
}

/** Matches a coverage counter from istanbul, which jest, vitest and nyc use. */
const COVERAGE_COUNTER = /\bcov_\w+\(\)\.[sfb](?:\[\d+\])+\+\+/g
/**
 * Matches the prefix that vitest puts before the imports `task`, `NdArray` and `Table`. The prefix is
 * numbered, and no longer contains this package's name.
 */
const VITEST_IMPORT = /\b__vi(?:te_ssr)?_import_\d+__\.(?=(?:task|NdArray|Table)\b)/g

/** Removes the instrumentation that test tools have added to a function. */
function stripInstrumentation(text: string): string {
  return text
    .replace(COVERAGE_COUNTER, 'void 0')
    .replace(VITEST_IMPORT, 'engine_1.')
    .replaceAll('__vite_ssr_import_meta__', 'import.meta')
}

/**
 * Returns an expression that evaluates to the function. A method's source is not an expression, so it is
 * wrapped in an object literal.
 */
function toExpression(task: AnyFunction, text: string): string {
  if (isExpression(text)) return text
  const method = `((owner) => owner[Reflect.ownKeys(owner)[0]])({${text}})`
  if (!ACCESSOR.test(text) && isExpression(method)) return method
  if (/\bimport\.meta\b/.test(text))
    throw new TypeError(
      `${task.name || 'This function'} cannot run in an engine: it uses import.meta, but the engine gets its source without its file. ` +
        'Pass import.meta.url as an argument, or use module() for functions of a file',
    )
  throw new TypeError(
    `${task.name.replace(/^bound /, '') || 'This function'} cannot run in an engine: it ${describeUnsendable(text)}. ` +
      'Write a function that does the same, such as (value) => Math.sqrt(value)',
  )
}

function describeUnsendable(text: string): string {
  if (/\[native code\]\s*\}$/.test(text)) return 'is native or bound, so it has no source'
  if (ACCESSOR.test(text)) return 'is a getter or setter'
  if (/^(?:async\s*)?\*?\s*#/.test(text)) return 'is a private method'
  return 'depends on its enclosing code, such as a private member, super or new.target'
}

function isExpression(text: string): boolean {
  try {
    new vm.Script(`(${text}\n)`)
    return true
  } catch {
    return false
  }
}
