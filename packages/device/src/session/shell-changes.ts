// Determines from a command's words which shell state the command may change.

import { changesUser, type Program, readPrograms } from './shell-programs.ts'
import { ASSIGNMENT, listExpandedVariables, READING_BUILTIN } from './shell-variables.ts'

const DIRECTORY_BUILTIN = /^(cd|chdir|pushd|popd)$/
/** Builtins that change variables or options if they have arguments. */
const SETTING_BUILTIN =
  /^(export|(un)?setenv|source|\.|(un)?set|(un)?setopt|shopt|umask|alias|declare|typeset|readonly|let)$/
/** Builtins whose effects can be detected with `buildStateProbe`; see `shell-traits.ts`. */
const PROBED_BUILTIN = /^(cd|chdir|export|(un)?setenv|umask)$/

/** Something that a command may have changed for the commands after it. */
export interface Change {
  /**
   * A `move` changes the directory or user. A `setting` is a variable or option that later commands may rely
   * on. A `temporary` is a variable that the script sets only for its own use.
   */
  readonly kind: 'move' | 'setting' | 'temporary'
  readonly variable?: string
  /**
   * Whether a state probe must check that the change took place. True if the command is conditional and
   * a probe can detect its effect, as with the `cd` in `test -d a && cd a`.
   */
  readonly needsProbe: boolean
}

/**
 * Returns the changes that a command may make to the shell's directory, user, variables or options.
 *
 * @param expanded the variables that are read anywhere in the enclosing script
 */
export function findChanges(program: Program, expanded?: ReadonlySet<string>): Change[] {
  const { name, args, launchers, words, terminator, isConditional } = program
  if (program.isInSubshell) return []
  const needsProbe = isConditional && PROBED_BUILTIN.test(name)
  const kindOf = (variable: string) => (expanded?.has(variable) ? 'temporary' : 'setting')

  if (DIRECTORY_BUILTIN.test(name) || changesUser(program)) return [{ kind: 'move', needsProbe }]
  const assigned = name === 'set' ? listSetVariables(args) : []
  if (assigned.length > 0)
    return assigned.map((variable) => ({ kind: 'setting', variable, needsProbe: isConditional }))
  if (changesSettings(program)) return [{ kind: 'setting', needsProbe }]
  if (READING_BUILTIN.test(name))
    return args
      .filter((word) => /^[A-Za-z_]\w*$/.test(word))
      .map((variable) => ({ kind: kindOf(variable), variable, needsProbe }))

  if (launchers.length > 0 || (name !== '' && !ASSIGNMENT.test(name))) return []
  // A variable that the script reads is normally a `temporary`. But a simple assignment followed by `;`,
  // as in `X=1; echo $X`, always counts as a `setting`
  const isSimpleAssignment = terminator === ';' && !isConditional && /^\w+=[^\s(]*$/.test(words.join(' '))
  return words.flatMap((word): Change[] => {
    const [, variable, plus] = ASSIGNMENT.exec(word) ?? []
    if (variable === undefined) return []
    // An assignment that builds on the old value, such as `PATH=$PATH:bin`, also counts as a setting
    const kind =
      isSimpleAssignment || plus || listExpandedVariables(word).has(variable) ? 'setting' : kindOf(variable)
    return [{ kind, variable, needsProbe: isConditional && name === '' && terminator !== '(' }]
  })
}

/**
 * Returns the arguments of fish's or csh's `set` that may be variable names. Returns an empty list if the
 * first argument after the known options is not a literal name.
 */
function listSetVariables(args: readonly string[]): string[] {
  const names = args
    .filter((word) => !/^-[gxeap]+$/.test(word))
    .map((word) => /^[a-z]\w*(?=$|[=[])/i.exec(word)?.[0])
  return names[0] === undefined ? [] : names.filter((each) => each !== undefined)
}

function changesSettings({ name, args }: Program): boolean {
  if (name === 'ulimit') return args.some((word) => !word.startsWith('-'))
  if (name !== 'eval') return SETTING_BUILTIN.test(name) && args.some((word) => !/^-[pS]$/.test(word))
  const programs = readPrograms(args.join(' '))
  const isUnknown = (each: Program) =>
    each.name === 'eval' || each.isInFunction || /[$`]/.test(each.words[0] ?? '')
  return programs.some((each) => isUnknown(each) || findChanges(each).length > 0)
}

export function isLasting({ kind }: Change): boolean {
  return kind !== 'temporary'
}

/**
 * Returns the variables that a state probe must print in order to detect the changes of `commands`. Returns
 * null if the commands change nothing, or if a probe could miss one of their changes.
 */
export function listProbedVariables(
  commands: readonly (Program & { readonly changes: readonly Change[] })[],
  { assignsWithSet }: { readonly assignsWithSet?: boolean },
): string[] | null {
  const changes = commands.flatMap((each) => each.changes).filter(isLasting)
  if (changes.length === 0 || !changes.every((each) => each.needsProbe)) return null
  if (!assignsWithSet && commands.some((each) => each.name === 'set' && each.changes.length > 0)) return null
  // Probing is unreliable here: a trap may call a function that changes the state after the last probe
  if (commands.some(({ name }) => name === 'trap') && commands.some((each) => each.isInFunction)) return null
  // The parser does not recognise the body of a fish function, so the effect of a later call is unknown
  if (commands.some(({ name }) => name === 'function')) return null
  return [...new Set(changes.flatMap(({ variable }) => variable ?? []))]
}
