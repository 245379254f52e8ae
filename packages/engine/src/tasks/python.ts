import { types } from 'node:util'
import { NamedArguments } from '../message/encode.ts'
import { type AnyFunction, register } from './known.ts'

/**
 * Defines a Python function for Python engines to run.
 *
 * @param source either an expression that evaluates to a callable, or statements. With statements, the last
 *   function or class that they define is used
 * @example
 * ```ts
 * const area = python<(radius: number) => number>('lambda radius: 3.14159 * radius ** 2')
 * console.log(await pythons.run(area, 2))
 * ```
 */
export function python<F extends AnyFunction>(source: string): F {
  if (typeof source !== 'string' || source.trim() === '')
    throw new TypeError(
      'python() takes the source of a function: an expression such as "lambda x: x * 2", or a def',
    )
  const task: AnyFunction = () => {
    throw new Error(
      'A Python function can only run in an engine. Call it with engines.run(…) or engines.map(…)',
    )
  }
  const define = () => ({ kind: 'python', code: source }) as const
  register(task, { name: findFunctionName(source), language: 'python', source, define })
  return task as F
}

/** Returns the name of the last top-level def or class. The whole source may be indented. */
function findFunctionName(source: string): string {
  const code = source.replace(/"""[\s\S]*?"""|'''[\s\S]*?'''|"[^"\n]*"|'[^'\n]*'|#.*/g, '')
  const [, top] = /^([ \t]*)\S/m.exec(code) ?? []
  const found = [...code.matchAll(/^([ \t]*)(?:async[ \t]+)?(?:def|class)[ \t]+(\p{ID_Continue}+)/gmu)]
  return found.findLast(([, indent]) => indent === top)?.[2] ?? 'the function'
}

/**
 * Passes named arguments to a Python function. It must be the last argument of the call.
 *
 * @example
 * ```ts
 * await pythons.run(np.linspace, 0, 1, kwargs({ num: 5 }))
 * ```
 */
export function kwargs(values: Readonly<Record<string, unknown>>): never {
  checkKwargs(values)
  if (types.isMap(values))
    throw new TypeError('kwargs() takes an object. Convert a Map: kwargs(Object.fromEntries(map))')
  return new NamedArguments(values) as never
}

function checkKwargs(values: unknown): void {
  if (typeof values !== 'object' || values === null || Array.isArray(values))
    throw new TypeError('kwargs() takes an object with the names and values of arguments: kwargs({ num: 5 })')
}
