import { type Headers, isCallback, type Prototype } from './headers.ts'
import type { Note } from './notes.ts'

type Notes = Readonly<Record<string, Note>>

/** Returns the problems in the notes: unknown functions, unknown parameters and missing facts. */
export function reviewNotes(headers: Headers, reviewed: Notes): string[] {
  const prototypes = new Map(headers.prototypes.map((each) => [each.name, each]))
  return [
    ...Object.entries(reviewed).flatMap(([name, note]) => findUnknownNames(name, note, prototypes.get(name))),
    ...headers.prototypes.flatMap((each) => findMissingFacts(each, reviewed[each.name] ?? {})),
  ]
}

function findUnknownNames(name: string, note: Note, prototype: Prototype | undefined): string[] {
  if (!prototype) return name.startsWith('zdir_watch') ? [] : [`${name}: noted, but no header declares it`]
  const names = new Set(prototype.parameters.map((each) => each.name))
  const mentioned = [
    ...(note.takes ?? []),
    ...(note.keeps ?? []),
    ...(note.nullable ?? []),
    ...(note.literals ?? []),
  ]
  return mentioned.filter((each) => !names.has(each)).map((each) => `${name}: has no parameter ${each}`)
}

function findMissingFacts(prototype: Prototype, note: Note): string[] {
  const { name, parameters, variadic, returns } = prototype
  const problems: string[] = []
  if (parameters.some((each) => isCallback(each.type)) && !note.callback) {
    problems.push(`${name}: add a note on when its callback is called`)
  }
  if (variadic && !note.variadic) problems.push(`${name}: add a note on how its variadic arguments are read`)
  if (needsOwnershipNote(prototype) && !note.returns && !note.unbound) {
    problems.push(`${name}: add a note on whether ${returns} is fresh or borrowed`)
  }
  return problems
}

/** Whether a function returns a pointer whose ownership needs a note. A `const char *` is always borrowed. */
function needsOwnershipNote({ name, returns }: Prototype): boolean {
  return returns.endsWith('*') && !returns.startsWith('const char') && !isConstructor(name)
}

/**
 * Returns whether a function is a socket constructor such as `zsock_new_push`, or a self-test. Neither needs
 * an ownership note: the caller always owns a new socket.
 */
function isConstructor(name: string): boolean {
  return /^zsock_new_\w+$/.test(name) || /_test$/.test(name)
}
