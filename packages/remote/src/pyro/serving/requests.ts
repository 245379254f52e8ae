// Converts the payloads of Pyro calls into calls on a target.

import { BadRequest } from '../../common/errors.ts'
import { nameArguments } from '../../interface/binding.ts'
import { resolveGetter } from '../../interface/getters.ts'
import { type Arguments, findMember } from '../../interface/invoke.ts'
import type { Member } from '../../interface/members.ts'
import type { BatchOptions } from '../../session/route.ts'
import { createMalformedError } from '../values/builder.ts'
import { isRecord } from '../values/python.ts'
import type { Target, TargetCall } from './target.ts'

export interface Request {
  readonly object: unknown
  readonly method: string
  readonly args: readonly unknown[]
  readonly kwargs: unknown
}

/** Parses the payload of a call, which is a dict in json and a tuple in the other serializers. */
export function parseRequest(data: unknown): Request {
  const parts: unknown = isRecord(data) ? [data.object, data.method, data.params, data.kwargs] : data
  const [object, method, args, kwargs]: unknown[] = Array.isArray(parts) ? parts : []
  if (typeof method !== 'string' || !Array.isArray(args)) throw createMalformedError('it is not a call')
  return { object, method, args, kwargs }
}

/**
 * Converts a Pyro request into a method call or an attribute access on the target.
 *
 * @throws MethodNotFound if the target has no such member; BadRequest if the request is malformed.
 */
export function toTargetCall({ name, members }: Target, { method, args, kwargs }: Request): TargetCall {
  if (method !== '__getattr__' && method !== '__setattr__') {
    const member = findMember(members, method, name)
    return { member, method, args: mergeArguments(resolveGetter(member), args, kwargs ?? {}) }
  }
  if (typeof args[0] !== 'string') throw createMalformedError('an attribute has no name')
  const memberName = `${method === '__getattr__' ? '.' : '='}${args[0]}`
  return { member: findMember(members, memberName, name), method: memberName, args: args.slice(1) }
}

/**
 * Merges positional and keyword arguments. This package's calls cannot mix the two, so if there are keywords,
 * all arguments become named.
 */
function mergeArguments(member: Member, args: readonly unknown[], kwargs: unknown): Arguments {
  if (!isRecord(kwargs))
    throw new BadRequest(`A keyword argument of '${member.name}' has a name that cannot be sent`)
  return Object.keys(kwargs).length === 0 ? args : nameArguments(member, args, kwargs)
}

/**
 * Makes the calls of a batch in order, and yields their results. Like a Pyro daemon, it stops at the first
 * call that fails, and throws that call's error.
 */
export async function* runBatch(
  target: Target,
  list: readonly unknown[],
  options: BatchOptions,
): AsyncGenerator<unknown> {
  const calls: TargetCall[] = []
  let refusal: unknown
  try {
    for (const each of list)
      calls.push(toTargetCall(target, parseRequest(Array.isArray(each) ? [null, ...each] : null)))
  } catch (error) {
    refusal = error
  }
  if (target.batch && calls.length > 0) yield* await target.batch(calls, options)
  else for (const each of calls) yield target.call(each, options)
  if (refusal) throw refusal
}
