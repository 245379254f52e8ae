import { BadRequest, MethodNotFound } from '../common/errors.ts'
import { nearest } from '../common/suggestions.ts'
import { currentOrNone } from './call-context.ts'
import type { Member, Members } from './members.ts'
import { checkArguments, checkResult } from './schema.ts'

/** Arguments as they were sent: by position or by name. */
export type Arguments = readonly unknown[] | Readonly<Record<string, unknown>>

/** The member that a request names: `name`, `.name` to read an attribute, `=name` to set one. */
export function findMember(members: Members, name: string, where: string): Member {
  const plain = name[0] === '.' || name[0] === '=' ? name.slice(1) : name
  const member = members.get(plain)
  const wants = plain === name ? 'method' : 'attribute'
  if (!member) throw notFound(members, plain, wants, where)
  if (member.kind !== wants) throw misused(member, where)
  if (name.startsWith('=') && !member.settable) throw new BadRequest(`Attribute '${plain}' cannot be set`)
  return member
}

function notFound(members: Members, name: string, kind: Member['kind'], where: string): MethodNotFound {
  const near = nearest(name, members.keys())
  const hint = near === undefined || near === name ? '' : `; did you mean '${near}'?`
  const what = kind === 'method' ? 'Method' : 'Attribute'
  return new MethodNotFound(`${what} '${name}' not found in ${where}${hint}`)
}

/** Of a method the parentheses were forgotten, or an attribute has some. */
function misused({ name, kind }: Member, where: string): MethodNotFound {
  const how =
    kind === 'method' ? `a method: call it, as ${name}()` : 'an attribute: await it without calling it'
  return new MethodNotFound(`'${name}' of ${where} is ${how}`)
}

/** Calls a method, or reads or sets an attribute. */
export function invokeMember(target: object, member: Member, name: string, args: Arguments): unknown {
  if (name.startsWith('.')) return Reflect.get(target, member.name)
  if (name.startsWith('=')) return void Reflect.set(target, member.name, Array.isArray(args) ? args[0] : args)
  const body = Reflect.get(target, member.name) as (...values: unknown[]) => unknown
  const values = member.raw ? [args] : positional(member, args)
  if (!member.schema && !member.onError) return Reflect.apply(body, target, values)
  return checked(member, values, (list) => Reflect.apply(body, target, list))
}

/** A call whose arguments and result have schemas, or of whose errors somebody wants to know. */
async function checked(
  member: Member,
  values: readonly unknown[],
  call: (values: readonly unknown[]) => unknown,
): Promise<unknown> {
  const { name, schema, onError } = member
  try {
    if (!schema) return await call(values)
    const valid = await checkArguments(member, schema, values)
    currentOrNone()?.checkWanted()
    return await checkResult(name, schema, await call(valid))
  } catch (error) {
    onError?.(error)
    throw error
  }
}

/** The arguments in their order. Throws {@link BadRequest} when they are not the method's. */
export function positional(member: Member, args: Arguments): readonly unknown[] {
  if (!Array.isArray(args)) return named(member, args as Readonly<Record<string, unknown>>)
  if (member.strict && member.args) checkCount(member, member.args, args.length)
  return args
}

function checkCount({ name }: Member, args: readonly { optional: boolean }[], given: number): void {
  const least = args.filter((each) => !each.optional).length
  if (given < least) throw new BadRequest(`Method '${name}' takes ${least} arguments, got ${given}`)
  if (given > args.length)
    throw new BadRequest(`Method '${name}' takes at most ${args.length} arguments, got ${given}`)
}

function named({ name, args }: Member, values: Readonly<Record<string, unknown>>): unknown[] {
  if (!args) throw new BadRequest(`The names of the arguments of '${name}' are not known`)
  const names = args.map((each) => each.name)
  const unknown = Object.keys(values).find((each) => !names.includes(each))
  if (unknown !== undefined) throw unexpected(name, unknown, names)
  const missing = args.find((each) => !each.optional && !Object.hasOwn(values, each.name))
  if (missing) throw new BadRequest(`Method '${name}' requires argument '${missing.name}'`)
  return args.map((each) => (Object.hasOwn(values, each.name) ? values[each.name] : undefined))
}

function unexpected(method: string, name: string, names: string[]): BadRequest {
  const near = nearest(name, names)
  const hint = near === undefined ? '' : `; did you mean '${near}'?`
  return new BadRequest(`Method '${method}' has no argument '${name}'${hint}`)
}
