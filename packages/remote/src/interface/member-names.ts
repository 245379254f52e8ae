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

/** Returns a received list, or undefined if the value is not a list. */
export function readMemberNames(value: unknown): MemberNames | undefined {
  return Array.isArray(value) ? value.filter((each) => typeof each === 'string') : undefined
}

/**
 * Returns the list of an object that was received again. A message with many references lists no methods, so
 * the previous methods are kept in that case.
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
