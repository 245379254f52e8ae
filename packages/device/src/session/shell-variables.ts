// Finds where a statement reads and sets variables.

import type { Program } from './shell-programs.ts'
import type { Expansion } from './statement.ts'

export const ASSIGNMENT: RegExp = /^(\w+)(?:\[.*?\])?(\+?)=/
/** Matches the builtins that read input into variables, as in `read name`. */
export const READING_BUILTIN: RegExp = /^(read|mapfile|readarray)$/
const DECLARING_BUILTIN = /^(export|local|declare|typeset|readonly|let)$/
const EXPANSION = /\$\{?[#!]?(\w+)/g

export interface Access extends Pick<Expansion, 'at' | 'isInSubshell' | 'isInFunction'> {
  readonly kind: 'read' | 'set'
  readonly name: string
}

/** Returns the names that follow a `$` anywhere in a text. */
export function listExpandedVariables(text: string): Set<string> {
  return new Set(Array.from(text.matchAll(EXPANSION), ([, name = '']) => name))
}

/**
 * Returns the reads and assignments of variables in a statement, in the order in which the shell performs
 * them.
 */
export function listAccesses(commands: readonly Program[], expansions: readonly Expansion[]): Access[] {
  return [
    ...expansions.flatMap(listInExpansion),
    ...commands.flatMap(listInCommand),
    ...commands.flatMap(listFunctions),
  ].sort((one, other) => one.at - other.at)
}

function listInExpansion({ text, ...place }: Expansion): Access[] {
  // In an arithmetic expression such as `((n + 1))`, variables need no `$`
  const pattern = text.startsWith('((') ? /\b(\w+) *=(?!=)|(\w+)/g : /(?<=^`|; )(\w+)=|\$\{?[#!]?(\w+)/g
  return Array.from(text.matchAll(pattern), ([, set, read = '']) => ({
    ...place,
    kind: set ? 'set' : 'read',
    name: set ?? read,
  }))
}

/** Tracks a function `f` as a variable named `f()`. Defining `f` sets it, and calling `f` reads it. */
function listFunctions({ name, functionName, start: at, isInSubshell, isInFunction }: Program): Access[] {
  const call: Access = { kind: 'read', name: `${name}()`, at, isInSubshell, isInFunction }
  return functionName === undefined ? [call] : [{ ...call, kind: 'set', name: `${functionName}()` }, call]
}

function listInCommand(program: Program): Access[] {
  const { name: builtin, args, words, ends, isInSubshell, isInFunction } = program
  // Like a subshell's variable, a function's local variable is invisible to the rest of the script
  const isLocal = isInSubshell || (isInFunction && builtin === 'local')
  const place = { at: ends.at(-1) ?? 0, isInSubshell: isLocal, isInFunction }
  const access = (kind: Access['kind'], name = ''): Access => ({ ...place, kind, name })
  if (builtin === 'for' || builtin === 'select') return [access('set', args[0])]
  if (builtin === 'printf' && args[0] === '-v') return [access('set', args[1])]
  if (READING_BUILTIN.test(builtin) || /^(unset|getopts)$/.test(builtin))
    return args.map((name) => access('set', name))
  if (builtin === 'eval' || builtin === 'trap')
    return listInExpansion({ ...program, ...place, text: `; ${words.join('; ')}` })
  const isAssigning = builtin === '' || ASSIGNMENT.test(builtin) || DECLARING_BUILTIN.test(builtin)
  return words.flatMap((word, index) => {
    const [, name, plus] = ASSIGNMENT.exec(word) ?? []
    if (name === undefined && builtin === 'local') return access('set', word)
    if (name === undefined) return builtin === 'export' && index > 0 ? access('read', word) : []
    // In `A=1 program`, the shell's own `A` does not change, so treat it as an assignment in a subshell
    if (!isAssigning) return { ...access('set', name), isInSubshell: true }
    return { ...access(plus ? 'read' : 'set', name), at: ends[index] ?? 0 }
  })
}
