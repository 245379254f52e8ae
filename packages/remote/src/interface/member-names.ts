// Helpers for the list of member names that a peer sends for an interface or object. Attribute names
// begin with a dot, and method names do not: `['buy', '.price']`. The list may be incomplete.

import type { Member, Members } from './members.ts'

/** The names of methods and attributes. */
export type MemberNames = readonly string[]

/**
 * The maximum number of methods listed for an object. It is low because the list is sent with every reference
 * to the object.
 */
const MAX_METHODS_OF_OBJECT = 32

/** Lists all attributes, and up to `maxMethods` methods. */
export function listMemberNames(members: Members, maxMethods: number = MAX_METHODS_OF_OBJECT): string[] {
  const names: string[] = []
  let methodCount = 0
  for (const { name, kind } of members.values())
    if (kind === 'attribute') names.push(`.${name}`)
    else if (methodCount++ < maxMethods) names.push(name)
  return names
}

/** Parses the member names that a peer has sent. Returns undefined if `value` is not an array. */
export function readMemberNames(value: unknown): MemberNames | undefined {
  return Array.isArray(value) ? value.filter((each) => typeof each === 'string') : undefined
}

/**
 * Returns the updated member names of an object that was received again. If `received` has no method
 * names, the previous method names are kept, because a message with many references may omit them.
 */
export function updateMemberNames(previous: MemberNames | undefined, received: MemberNames): MemberNames {
  const isMethod = (name: string): boolean => !name.startsWith('.')
  return !previous || received.some(isMethod) ? received : [...received, ...previous.filter(isMethod)]
}

/** Returns the kind of a member, or undefined if the list does not have the member. */
export function findMemberKind(names: MemberNames | undefined, name: string): Member['kind'] | undefined {
  if (names?.includes(`.${name}`)) return 'attribute'
  return names?.includes(name) ? 'method' : undefined
}
