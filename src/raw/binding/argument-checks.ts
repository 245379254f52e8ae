import { invalidValue } from '../../common/errors.ts'
import type { Callable, Declaration } from './declaration.ts'
import { toLiteral } from './literals.ts'
import { checkArgument, FLAG, type Parameter, parseParameters } from './parameters.ts'

/** Wraps a function so that invalid arguments throw a TypeError or a RangeError with a code. */
export function withArgumentChecks(declaration: Declaration, plain: Callable): Callable {
  const { name, variadic } = declaration
  const parameters = parseParameters(declaration)
  const call = withConversions(parameters, plain)
  const count = parameters.length
  if (variadic === undefined && count <= 4) return wrapFixedArity(name, parameters, call)
  return (...args: unknown[]) => {
    if (args.length > count && variadic === undefined) throwTooManyArguments(name, count)
    for (const [index, each] of parameters.entries()) checkArgument(each, args[index], args[index + 1])
    while (args.length < count) args.push(null)
    return call(...args)
  }
}

/**
 * Wraps a function so that two kinds of arguments are converted. A flag becomes a boolean, because koffi
 * rejects 0 and 1. A string whose address C keeps is copied to permanent memory, because koffi would free its
 * own copy after the call.
 */
function withConversions(parameters: readonly Parameter[], call: Callable): Callable {
  if (!parameters.some(({ type, isKept }) => type === FLAG || isKept)) return call
  return (...args) => {
    parameters.forEach(({ type, isKept }, index) => {
      if (type === FLAG) args[index] = Boolean(args[index])
      else if (isKept && typeof args[index] === 'string') args[index] = toLiteral(args[index])
    })
    return call(...args)
  }
}

/**
 * Returns a wrapper that names each of its up to four arguments. Collecting the arguments in an array would
 * take longer than the C call itself.
 */
function wrapFixedArity(name: string, parameters: readonly Parameter[], call: Callable): Callable {
  const [a, b, c, d] = parameters as readonly [Parameter, Parameter, Parameter, Parameter]
  switch (parameters.length) {
    case 0:
      return (...more: unknown[]) => {
        if (more.length > 0) throwTooManyArguments(name, 0)
        return call()
      }

    case 1:
      return (first: unknown, ...more: unknown[]) => {
        if (more.length > 0) throwTooManyArguments(name, 1)
        checkArgument(a, first, undefined)
        return call(first)
      }

    case 2:
      return (first: unknown, second: unknown, ...more: unknown[]) => {
        if (more.length > 0) throwTooManyArguments(name, 2)
        checkArgument(a, first, second)
        checkArgument(b, second, undefined)
        return call(first, second)
      }

    case 3:
      return (first: unknown, second: unknown, third: unknown, ...more: unknown[]) => {
        if (more.length > 0) throwTooManyArguments(name, 3)
        checkArgument(a, first, second)
        checkArgument(b, second, third)
        checkArgument(c, third, undefined)
        return call(first, second, third)
      }

    default:
      return (first: unknown, second: unknown, third: unknown, fourth: unknown, ...more: unknown[]) => {
        if (more.length > 0) throwTooManyArguments(name, 4)
        checkArgument(a, first, second)
        checkArgument(b, second, third)
        checkArgument(c, third, fourth)
        checkArgument(d, fourth, undefined)
        return call(first, second, third, fourth)
      }
  }
}

/** Throws for too many arguments. A missing argument fails its own type check instead. */
function throwTooManyArguments(name: string, maxCount: number): never {
  throw invalidValue(`arguments[${maxCount}]`, `is one too many for ${name}`)
}
