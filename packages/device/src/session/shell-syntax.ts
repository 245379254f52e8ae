// Reads as much of the syntax of POSIX shells as is needed to tell where a statement ends, and which programs
// it runs. Nothing is expanded.

import type { Context, Expansion, SimpleCommand, Statement } from './statement.ts'

/** Command substitutions that are nested deeper than this make a statement count as incomplete. */
const MAX_DEPTH = 100
const BLANKS = /(?:[ \t]|\\\n)+|#.*/y
const OPERATOR = /\d*(?:<<<|<<-?|[<>][&|>]?)(?!\()|&>>?|&&|\|[|&]?|;[;&]*|[&()\n]/y
const PLAIN_TEXT = /[^ \t\n;&|()<>'"`$\\]+/y
/** Matches single quotes, `$'…'`, backquotes and escaped characters. The closing quote may be missing. */
const LITERAL = /'([^']*)'?|\$'(?:[^'\\]|\\[\s\S])*'?|`(?:[^`\\]|\\[\s\S])*`?|\\([\s\S]?)/y
const BLOCK_STARTS = new Map<string, Partial<Context>>([
  ['{', {}],
  ...['if', 'case'].map((each) => [each, { isConditional: true }] as const),
  ...['for', 'while', 'until', 'select'].map(
    (each) => [each, { isConditional: true, isInLoop: true }] as const,
  ),
])
const BLOCK_ENDS = new Set(['fi', 'done', 'esac', '}'])
/** The keywords that are followed by a command. */
const PREFIXES = new Set(['if', 'while', 'until', '{', 'then', 'elif', 'else', 'do', '!'])
const BEFORE_NAME = /^(\w+=|time$|-p$)/
const TOP_LEVEL: Context = { hasInput: false, isInSubshell: false, isInFunction: false, isConditional: false }
const FUNCTION_BODY = { isInFunction: true, isConditional: true }

/**
 * Reads the statement that begins at the position `start` of a script.
 *
 * @param typed the script before its CRs were replaced by LFs. It is needed to distinguish the two,
 *   because a CR ends only the current command, and not the statement
 */
export function readStatement(script: string, start = 0, typed: string = script): Statement {
  const reader = new Reader(script, start, typed)
  const isComplete = reader.readList(0)
  const text = typed.slice(start, reader.at)
  const { commands, expansions, inputStart, hasJob, hasContinuedDocument } = reader
  const lineCount = text.split('\n').length
  return { text, lineCount, isComplete, commands, expansions, inputStart, hasJob, hasContinuedDocument }
}

/** The parser's state for one list of commands: the whole statement, or a command substitution in it. */
interface List {
  readonly context: Context
  /** The open blocks: each one's keyword or bracket, and the index of its first command. */
  readonly blocks: { keyword: string; context: Context; first: number }[]
  command: { words: string[]; ends: number[]; start: number; isRedirected: boolean }
  /**
   * If a block has just ended, the index of its first command. A redirection after the block, as in
   * `done < file`, applies to all commands from this index on.
   */
  endedBlock?: number | undefined
  /** Whether an operator such as `&&` still lacks its command. */
  isContinued: boolean
}

class Reader {
  readonly commands: (SimpleCommand & Context)[] = []
  readonly expansions: Expansion[] = []
  inputStart: number | null = null
  hasJob = false
  hasContinuedDocument = false
  at: number
  readonly #text: string
  readonly #start: number
  /** The here-documents that begin after the current line. */
  readonly #documents: { delimiter: string; isIndented: boolean; isQuoted: boolean }[] = []
  readonly #typed: string
  #isIncomplete = false
  /** The context of the command that is being read. */
  #context = TOP_LEVEL

  constructor(text: string, start: number, typed: string) {
    this.#text = text
    this.#typed = typed
    this.#start = start
    this.at = start
  }

  /**
   * Reads up to the end of the statement, or of the substitution. Returns false if the text is incomplete.
   */
  readList(depth: number): boolean {
    const list: List = { context: this.#context, blocks: [], command: emptyCommand(), isContinued: false }
    if (depth > MAX_DEPTH) this.#endIncomplete()
    while (this.at < this.#text.length) {
      if (this.#take(BLANKS) !== null) continue
      if (this.#text.startsWith('((', this.at) && this.#skipArithmetic()) continue
      const operator = this.#take(OPERATOR)?.[0]
      if (operator === undefined) this.#addWord(list, depth)
      else if (/[<>]/.test(operator)) this.#addRedirection(list, operator, depth)
      else if (this.#addOperator(list, operator, depth)) return !this.#isIncomplete
    }
    this.#endCommand(list, '')
    return depth === 0 && isClosed(list) && !this.#isIncomplete && this.#documents.length === 0
  }

  /**
   * Ends the current command at an operator such as `|` or `;`. Returns whether the whole list ends there.
   */
  #addOperator(list: List, operator: string, depth: number): boolean {
    const { blocks, command } = list
    const isPipe = operator === '|' || operator === '|&'
    const isPattern = operator === ')' && blocks.at(-1)?.keyword === 'case'
    const isFunction = operator === '(' && command.words.length > 0 && this.#take(/ *\)/y) !== null
    const functionName = command.words.at(-1)
    const isArray = functionName?.endsWith('=')

    command.isRedirected ||= isPipe
    if (isPattern || isFunction) command.words = []
    this.#endCommand(list, operator)
    list.command.isRedirected = isPipe
    this.hasJob ||= operator === '&'

    if (isPipe) this.#continueWith(list, { ...this.#context, hasInput: true })
    else if (isFunction && !isArray) this.#continueWith(list, { ...FUNCTION_BODY, functionName })
    else if (operator === '&&' || operator === '||') this.#continueWith(list, { isConditional: true })
    else if (operator === '(' && !isFunction) this.#openBlock(list, operator, { isInSubshell: true })
    else if (operator === ')' && !isPattern) return !this.#closeBlock(list) && depth > 0
    else if (!list.isContinued) this.#context = contextOf(list)
    return operator === '\n' && this.#endLine(list, depth)
  }

  /** Handles a line break, and skips any here-documents after it. Returns whether the statement has ended. */
  #endLine(list: List, depth: number): boolean {
    this.#skipDocuments()
    if (depth > 0 || !isClosed(list)) return false
    const last = this.#typed[this.at - 1]
    if (last === '\r') this.inputStart ??= this.at - 1 - this.#start
    if (last === '\n' && !this.#isIncomplete) this.at--
    return last !== '\r'
  }

  #continueWith(list: List, changes: Partial<Context>): void {
    list.isContinued = true
    this.#context = { ...contextOf(list), ...changes }
  }

  #openBlock({ blocks }: List, keyword: string, changes?: Partial<Context>): void {
    this.#context = { ...this.#context, ...changes }
    blocks.push({ keyword, context: this.#context, first: this.commands.length })
  }

  /** Closes the innermost open block. Returns false if no block was open. */
  #closeBlock(list: List): boolean {
    list.endedBlock = list.blocks.pop()?.first
    this.#context = contextOf(list)
    return list.endedBlock !== undefined
  }

  #addWord(list: List, depth: number): void {
    const { command } = list
    const start = this.at
    const word = this.#readWord(depth)
    const keyword = this.#text.slice(start, this.at)
    list.isContinued = false

    if (command.words[0] === 'function')
      this.#context = {
        ...this.#context,
        ...FUNCTION_BODY,
        functionName: keyword === '{' ? command.words[1] : undefined,
      }
    if (keyword === '{' && ['function', 'time', 'coproc'].includes(command.words[0] ?? ''))
      Object.assign(command, emptyCommand())

    if (command.words.length === 0) {
      if (BLOCK_STARTS.has(keyword)) this.#openBlock(list, keyword, BLOCK_STARTS.get(keyword))
      if (BLOCK_ENDS.has(keyword)) this.#closeBlock(list)
      if (PREFIXES.has(keyword) || BLOCK_ENDS.has(keyword)) return
    }

    if (command.start < 0 && !BEFORE_NAME.test(keyword)) command.start = start - this.#start
    command.words.push(word)
    command.ends.push(this.at - this.#start)
    // The body after `function name` may begin on the next line
    if (command.words.length === 2 && command.words[0] === 'function') this.#take(/\s+(?=\{\s)/y)
  }

  #addRedirection({ command, blocks, endedBlock }: List, operator: string, depth: number): void {
    this.#take(/[ \t]+/y)
    const start = this.at
    const delimiter = this.#readWord(depth)
    const isQuoted = this.at - start > delimiter.length
    command.isRedirected ||= !operator.startsWith('2')
    if (/^0?</.test(operator)) {
      const hasInput = delimiter !== '/dev/tty'
      if (hasInput && !this.#context.hasInput && endedBlock !== undefined && blocks.length < MAX_DEPTH)
        for (const each of this.commands.slice(endedBlock)) each.hasInput = true
      this.#context = { ...this.#context, hasInput }
    }
    if (/^\d*<<-?$/.test(operator))
      this.#documents.push({ delimiter, isIndented: operator.endsWith('-'), isQuoted })
  }

  #endCommand(list: List, terminator: string): void {
    list.command.ends.push(this.at - this.#start)
    if (list.command.words.length > 0)
      this.commands.push(Object.assign(list.command, this.#context, { terminator }))
    list.command = emptyCommand()
    list.endedBlock = undefined
  }

  #addExpansion(text: string): void {
    this.expansions.push({ ...this.#context, text, at: this.at - this.#start })
  }

  #readWord(depth: number): string {
    let word = ''
    for (let part = this.#readPart(depth); part !== null; part = this.#readPart(depth)) word += part
    return word
  }

  /** Reads a part of a word, or returns null at the word's end. */
  #readPart(depth: number): string | null {
    const plain = this.#take(PLAIN_TEXT)
    if (plain !== null) return plain[0]
    if (this.#take(/"/y) !== null) return this.#readUntil('"', depth + 1)
    if (this.#take(/[<>]\(/y) !== null) return this.#readSubstitution(depth)
    return this.#readLiteral() ?? this.#readExpansion(depth)
  }

  #readLiteral(): string | null {
    const [found, quoted, escaped] = this.#take(LITERAL) ?? []
    if (found === undefined) return null
    if (found.startsWith('`')) this.#addExpansion(found)
    if (escaped !== undefined) this.#isIncomplete ||= escaped === ''
    else this.#isIncomplete ||= !/^\$?(['`])[\s\S]*\1$/.test(found)
    return quoted ?? (escaped === '\n' ? '' : escaped) ?? found
  }

  #readExpansion(depth: number): string | null {
    const [dollar, variable] = this.#take(/\$(?=(\{?[#!]?\w+)?)/y) ?? []
    if (dollar === undefined) return null
    if (variable !== undefined) this.#addExpansion(dollar + variable)
    if (this.#text.startsWith('((', this.at) && this.#skipArithmetic()) return '$(())'
    if (this.#take(/\(/y) !== null) return this.#readSubstitution(depth)
    return this.#take(/\{/y) === null ? '$' : `\${${this.#readUntil('}', depth + 1)}}`
  }

  #readSubstitution(depth: number): string {
    const outer = this.#context
    this.#context = { ...outer, isInSubshell: true }
    if (!this.readList(depth + 1)) this.#endIncomplete()
    this.#context = outer
    return '$()'
  }

  /** Reads the rest of a double-quoted string, or of `${…}`. */
  #readUntil(end: '"' | '}', depth: number): string {
    let text = ''
    while (this.#text[this.at] !== end) {
      const next = this.#text[this.at]
      if (next === undefined || depth > MAX_DEPTH) return this.#endIncomplete()
      if (next === '$' && this.#text[this.at + 1] !== "'") text += this.#readExpansion(depth)
      else if (next === '\\' || next === '`' || next === '"') text += this.#readPart(depth)
      else text += this.#text[this.at++]
    }
    this.at++
    return text
  }

  /**
   * Skips `((…))`, in which `<<` does not start a here-document. Returns false if `((` opens two nested
   * subshells instead.
   */
  #skipArithmetic(): boolean {
    const found = this.#take(/\(\((?:[^()]|\((?:[^()]|\([^()]{0,200}\)){0,200}\)){0,1000}\)\)/y)
    if (found !== null) this.#addExpansion(found[0])
    return found !== null
  }

  #skipDocuments(): void {
    for (const { delimiter, isIndented, isQuoted } of this.#documents.splice(0))
      for (let line: string | null = null; line !== delimiter;) {
        if (this.at === this.#text.length) return void this.#endIncomplete()
        line = this.#take(isIndented ? /\t*([^\n]*)\n?/y : /([^\n]*)\n?/y)?.[1] ?? ''
        if (!isQuoted && line.includes('$')) this.#addExpansion(line.replaceAll('\\$', ''))
        this.hasContinuedDocument ||= !isQuoted && line.replaceAll('\\\\', '').endsWith('\\')
      }
  }

  /** Marks the statement as incomplete, and skips the rest of the text. */
  #endIncomplete(): string {
    this.#isIncomplete = true
    this.at = this.#text.length
    return ''
  }

  #take(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.at
    const found = pattern.exec(this.#text)
    if (found !== null) this.at = pattern.lastIndex
    return found
  }
}

function emptyCommand(): List['command'] {
  return { words: [], ends: [], start: -1, isRedirected: false }
}

function contextOf({ blocks, context }: List): Context {
  return blocks.at(-1)?.context ?? context
}

function isClosed({ blocks, isContinued }: List): boolean {
  return blocks.length === 0 && !isContinued
}
