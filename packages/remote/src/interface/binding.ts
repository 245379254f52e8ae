// Binds the arguments of a call to the parameters of its method. A call has either positional or named
// arguments. Gateways accept a mixture of both, and convert it to named arguments.

import { findNearestName } from '../../../shared/src/suggestions.ts'
import { BadRequest } from '../common/errors.ts'
import type { Member } from './members.ts'
import { describeMissing } from './missing-argument.ts'
import type { Argument } from './signature.ts'

type NamedArguments = Readonly<Record<string, unknown>>

/**
 * Returns the arguments of a call as an array, in the order of the method's parameters. A missing argument
 * that has a schema is not an error here, because the schema decides later whether it is required.
 *
 * @throws {@link BadRequest} if the arguments do not match the method's parameters.
 */
export function bindArguments(member: Member, args: readonly unknown[] | NamedArguments): readonly unknown[] {
  if (!Array.isArray(args)) return bindNamed(member, args as NamedArguments)
  if (member.strict && member.args) checkCount(member, member.args, args.length)
  return args
}

function isRequired({ schema }: Member, { optional }: Argument, index: number): boolean {
  return !optional && !schema?.args?.[index]
}

function checkCount(member: Member, args: readonly Argument[], given: number): void {
  const { name } = member
  const last = args.findLastIndex((each, index) => isRequired(member, each, index))
  const minCount = args.filter((each, index) => index <= last && !each.optional).length
  if (given < minCount) throw new BadRequest(`Method '${name}' takes ${minCount} arguments, got ${given}`)
  if (given > args.length && !args.at(-1)?.rest)
    throw new BadRequest(`Method '${name}' takes at most ${args.length} arguments, got ${given}`)
}

function bindNamed(member: Member, values: NamedArguments): unknown[] {
  const { args } = member
  // A call without arguments needs no parameter names
  if (!args && Object.keys(values).length === 0) return []
  if (!args) throw new BadRequest(`The names of the arguments of '${member.name}' are not known`)
  checkNames(member, args, values)
  const count = args.findLastIndex(({ name }) => Object.hasOwn(values, name)) + 1
  return args.slice(0, count).flatMap(({ name, rest }) => {
    const value = Object.hasOwn(values, name) ? values[name] : undefined
    if (rest && value === undefined) return []
    return rest && Array.isArray(value) ? (value as unknown[]) : [value]
  })
}

function checkNames(member: Member, args: readonly Argument[], values: NamedArguments): void {
  const names = args.map((each) => each.name)
  const unknown = Object.keys(values).find((each) => !names.includes(each))
  if (unknown !== undefined) {
    const nearestName = findNearestName(unknown, names)
    const hint = nearestName === undefined ? '' : `; did you mean '${nearestName}'?`
    throw new BadRequest(`Method '${member.name}' has no argument '${unknown}'${hint}`)
  }
  const missing = args.find(
    (each, index) => isRequired(member, each, index) && !Object.hasOwn(values, each.name),
  )
  if (missing)
    throw new BadRequest(`Method '${member.name}' ${describeMissing(missing, Object.values(values))}`)
}

/**
 * Merges positional and named arguments into named arguments.
 *
 * @throws {@link BadRequest} if a position has no name, or an argument is given twice.
 */
export function nameArguments(
  { name: method, args }: Pick<Member, 'name' | 'args'>,
  positional: readonly unknown[],
  named: NamedArguments,
): NamedArguments {
  const restAt = args?.at(-1)?.rest ? args.length - 1 : positional.length
  const entries = positional.slice(0, restAt + 1).map((value, index): [string, unknown] => {
    const name = args?.[index]?.name
    if (name === undefined)
      throw new BadRequest(
        `Argument ${index + 1} of '${method}' has no known name, so it cannot be mixed with keywords`,
      )
    if (Object.hasOwn(named, name))
      throw new BadRequest(`Method '${method}' got the argument '${name}' twice`)
    return [name, index === restAt ? positional.slice(index) : value]
  })
  return { ...Object.fromEntries(entries), ...named }
}
