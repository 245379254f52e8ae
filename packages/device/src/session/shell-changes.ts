// Tells from a command's words which state it may leave in a shell.

import { changesUser, findProgram } from './shell-programs.ts'
import { readStatement, type SimpleCommand } from './shell-syntax.ts'

const DIRECTORY_BUILTIN = /^(cd|chdir|pushd|popd)$/
/** Builtins that change variables or options if they have arguments. */
const SETTING_BUILTIN =
  /^(export|(un)?setenv|source|\.|eval|(un)?set|(un)?setopt|shopt|umask|alias|declare|typeset|readonly|let)$/
/** Builtins that store their input in the variables that they name. */
const READING_BUILTIN = /^(read|mapfile|readarray)$/
const ASSIGNMENT = /^(\w+)(?:\[.*?\])?(\+?)=/
const EXPANSION = /\$\{?[#!]?(\w+)/g

/** What a command may have changed for the commands after it. */
export interface ShellChanges {
  readonly hasChangedDirectoryOrUser: boolean
  /** Whether it has changed options or the environment, or has set a variable that it does not read itself. */
  readonly hasChangedSettings: boolean
  /** The variables that it both sets and reads. Later commands may or may not need them. */
  readonly temporaries: readonly string[]
}

/** Reads a command, which may have several lines. A branch counts whether or not it has run. */
export function findChanges(text: string): ShellChanges {
  const commands = listCommands(text).filter(({ isInSubshell }) => !isInSubshell)
  const expanded = listExpandedVariables(text)
  const temporaries: string[] = []
  let [hasChangedDirectoryOrUser, hasChangedSettings] = [false, false]
  for (const command of commands) {
    const program = findProgram(command)
    const { name, args, launchers } = program
    hasChangedDirectoryOrUser ||= DIRECTORY_BUILTIN.test(name) || changesUser(program)
    hasChangedSettings ||= SETTING_BUILTIN.test(name) && args.some((word) => !/^-[pS]$/.test(word))
    hasChangedSettings ||= name === 'ulimit' && args.some((word) => !word.startsWith('-'))
    if (READING_BUILTIN.test(name)) temporaries.push(...args.filter((word) => /^[A-Za-z_]\w*$/.test(word)))
    if (launchers.length > 0 || (name !== '' && !ASSIGNMENT.test(name))) continue
    for (const word of command.words) {
      const [, variable, plus] = ASSIGNMENT.exec(word) ?? []
      if (variable === undefined) continue
      // As in `PATH=$PATH:bin`, the old value matters
      if (plus || listExpandedVariables(word).has(variable)) hasChangedSettings = true
      else temporaries.push(variable)
    }
  }
  hasChangedSettings ||= temporaries.some((variable) => !expanded.has(variable))
  return { hasChangedDirectoryOrUser, hasChangedSettings, temporaries }
}

/** Returns the names that follow a `$` anywhere in a text. */
export function listExpandedVariables(text: string): Set<string> {
  return new Set(Array.from(text.matchAll(EXPANSION), ([, name = '']) => name))
}

function listCommands(text: string): SimpleCommand[] {
  const script = text.replace(/\r\n?/g, '\n')
  const statements: (readonly SimpleCommand[])[] = []
  for (let at = 0; at < script.length; ) {
    const statement = readStatement(script, at)
    statements.push(statement.commands)
    at += statement.text.length + 1
  }
  return statements.flat()
}
