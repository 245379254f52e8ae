// Functions that travel as their text. What they refer to stays behind, and the engine says so where something is missing.

import vm from 'node:vm'
import { type AnyFunction, type KnownFunction, register, registered } from './known.ts'

/**
 * How engines are told of a task.
 *
 * @throws TypeError if it is no function, or one without a source
 */
export function knownFunction(task: AnyFunction): KnownFunction {
  if (typeof task !== 'function')
    throw new TypeError(`A task must be a function, not ${task === null ? 'null' : typeof task}`)
  return registered(task) ?? registerSource(task)
}

/** The text of a getter or setter, unless it is that of an arrow function: `get => …`. */
const ACCESSOR = /^[gs]et\s*[^\s(]/

function registerSource(task: AnyFunction): KnownFunction {
  const source = Function.prototype.toString.call(task)
  const define = () => ({ kind: 'source', code: expressionOf(task, withoutTestTools(source)) }) as const
  return register(task, { name: task.name || 'the function', language: 'node', source, define })
}

/** A counter of istanbul, which measures coverage for jest, vitest and nyc. */
const COUNTER = /\bcov_\w+\(\)\.[sfb](?:\[\d+\])+\+\+/g
/** What vitest makes of an import of this package. It does not keep the name of the module. */
const OWN_IMPORT = /\b__vi(?:te_ssr)?_import_\d+__\.(?=(?:task|NdArray|Table)\b)/g

/** Undoes what test tools have done to a function. */
function withoutTestTools(text: string): string {
  return text
    .replace(COUNTER, 'void 0')
    .replace(OWN_IMPORT, 'engine_1.')
    .replaceAll('__vite_ssr_import_meta__', 'import.meta')
}

/** An expression that gives the function: methods have none of their own, so an object is put around them. */
function expressionOf(task: AnyFunction, text: string): string {
  if (isExpression(text)) return text
  const method = `((owner) => owner[Reflect.ownKeys(owner)[0]])({${text}})`
  if (!ACCESSOR.test(text) && isExpression(method)) return method
  if (/\bimport\.meta\b/.test(text))
    throw new TypeError(
      `${task.name || 'This function'} cannot run in an engine: it uses import.meta, but the engine gets its source without its file. ` +
        'Pass import.meta.url as an argument, or use module() for functions of a file',
    )
  throw new TypeError(
    `${task.name.replace(/^bound /, '') || 'This function'} cannot run in an engine: it ${reasonOf(text)}. ` +
      'Write a function that does the same, such as (value) => Math.sqrt(value)',
  )
}

function reasonOf(text: string): string {
  if (/\[native code\]\s*\}$/.test(text)) return 'is native or bound, so it has no source'
  if (ACCESSOR.test(text)) return 'is a getter or setter'
  if (/^(?:async\s*)?\*?\s*#/.test(text)) return 'is a private method'
  return 'uses something of the code around it, such as a private member, super or new.target'
}

function isExpression(text: string): boolean {
  try {
    new vm.Script(`(${text}\n)`)
    return true
  } catch {
    return false
  }
}
