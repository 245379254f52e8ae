// The results of `shell-syntax.ts`. Positions are relative to the statement's text.

/** The properties that a command inherits from the blocks and operators around it. */
export interface Context {
  /** Whether the command's input is a file or a pipe. */
  hasInput: boolean
  /** Whether the command is inside parentheses or a command substitution. */
  isInSubshell: boolean
  isInFunction: boolean
  /** The name of the innermost function that contains the command. */
  functionName?: string | undefined
  isInLoop?: boolean
  /** Whether the command is in a branch, loop or function, or follows `&&` or `||`. */
  isConditional: boolean
}

/** A program and its arguments. */
export interface SimpleCommand extends Readonly<Context> {
  /** The words without their quotes. Redirections are left out. */
  readonly words: readonly string[]
  /** The end position of each word, followed by the end position of the terminator. */
  readonly ends: readonly number[]
  /** The position of the program's name in the statement's text, after any assignments and `time`. */
  readonly start: number
  /** Whether the command's input or output is a file or a pipe instead of the terminal. */
  readonly isRedirected: boolean
  /** The operator after the command, such as `;` or `&`, or an empty string. */
  readonly terminator: string
}

/** A piece of text in which the shell expands variables, and the position of its end. */
export interface Expansion extends Readonly<Context> {
  readonly text: string
  readonly at: number
}

/** One or more lines that a shell parses as a unit before it runs them, such as a whole `if` block. */
export interface Statement {
  readonly text: string
  readonly lineCount: number
  /** `false` if the text ends inside a quote, a block or a here-document. */
  readonly isComplete: boolean
  readonly commands: readonly SimpleCommand[]
  readonly expansions: readonly Expansion[]
  /**
   * The position of the first carriage return after a complete command, or null. The text after that
   * position may be input for the command.
   */
  readonly inputStart: number | null
  /** Whether the statement starts a background job. */
  readonly hasJob: boolean
  /** Whether a backslash continues a line in the body of a here-document. */
  readonly hasContinuedDocument: boolean
}
