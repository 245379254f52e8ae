import { quote } from '../common/text.ts'

/** How prompts end. A question that ends like this is told apart by its words. */
const END = /[>#$%\]:)] ?$/
/** Modes of a device end like this; ":" and ")" are ends of questions, too. */
const NEW_END = /[>#$%\]] ?$/

/** A prompt that a device has shown at least twice. */
export interface Prompt {
  readonly text: string
  readonly pattern: RegExp
  /** The longest word in it, by which prompts of other modes are recognised; null if it has no word. */
  readonly name: string | null
  /** Lines that are printed before it each time. */
  readonly lead: readonly string[]
}

/** What is on the screen when a device waits: the last line, and lines before it. */
export interface Sample {
  readonly line: string
  readonly before: readonly string[]
}

/** Some prompts end like questions: they are "Command:", or one word with a part that names have and words do not, such as `sw1:`. */
const NAMED =
  /^(?!.*(pass|code|otp|pin|token|user|login|factor|challenge))(\S*[\d@~]\S*|command|cmd|cli)[:?] *$/i

/** Does a line ask for something? At a login, a return would answer it. */
export function isQuestion(line: string): boolean {
  if (NAMED.test(line)) return false
  return /[:?] *$|[([](y|yes|n|no)\/(y|yes|n|no)\b[^)\]]*[)\]] *$/i.test(line)
}

export function endsLikePrompt(line: string): boolean {
  return END.test(line)
}

/** The prompt of two samples, or null if they are too different. Digits may differ: a clock, a counter. */
export function promptOf(first: Sample, second: Sample): Prompt | null {
  const pattern = common(first.line, second.line)
  if (pattern === null) return null
  return {
    text: second.line,
    pattern: new RegExp(`^${pattern}$`),
    name: nameOf(second.line),
    lead: second.before.filter((_, index) => index > 0 || second.before[0] !== ''),
  }
}

/**
 * What stands before the prompt in its line, because an output has no line break at its end; or null. Signs are a part of another
 * prompt: `*A:ny-r1# `.
 */
export function outputBefore({ name, pattern }: Prompt, line: string): string | null {
  if (name === null) return null
  const at = line.search(new RegExp(pattern.source.slice(1)))
  const before = line.slice(0, Math.max(0, at))
  return /[^\W_]/.test(before) && !/^[([][^)\]]*[)\]] ?$/.test(before) ? before : null
}

/** The prompt of another mode, of which only one sample is known. */
export function renewed(prompt: Prompt, line: string, kind?: 'renamed'): Prompt {
  const pattern = quote(line).replace(/\d+/g, '\\d+')
  const name = kind === 'renamed' ? nameOf(line) : prompt.name
  return { ...prompt, name, text: line, pattern: new RegExp(`^${pattern}$`) }
}

/**
 * Is this line the prompt with another name or directory in it? It begins and ends as before. Either its first word is the same, as in
 * `PS C:\>`, or the command has its new name.
 */
export function isRenamed({ text }: Prompt, line: string, command: string): boolean {
  const frame = (prompt: string) => `${/^\W*/.exec(prompt)?.[0]}${NEW_END.exec(prompt)?.[0]}`
  if (!NEW_END.test(line) || line.includes('?') || frame(line) !== frame(text)) return false
  const first = (prompt: string) => /^\W*[\w.@-]{2,}[ :]/.exec(prompt)?.[0]
  if (first(line) !== undefined && first(line) === first(text)) return true
  const words = line.match(/[\w.-]{2,}/g) ?? []
  const given = command.split(/[^\w.-]+/).slice(1)
  return words.length > 0 && words.every((word) => given.includes(word) || text.includes(word))
}

/**
 * Is this line the prompt of another mode? It has the same name, no word before it that was not there, and at most one behind it: so
 * `r1(config)#` is one, and `r1 will be reloaded [confirm]` is a question.
 */
export function isRenewed(prompt: Prompt, line: string): boolean {
  if (!NEW_END.test(line) || line.includes('?')) return false
  if (prompt.name === null) return /^\S{1,40} ?$/.test(line)
  const at = line.indexOf(prompt.name.slice(0, 12))
  if (at < 0) return /^[~/]\S{0,80} ?$/.test(line)
  const before = line.slice(0, at).match(/[a-z]{2,}/gi) ?? []
  const behind = line.slice(at).trim().split(/ +/).slice(1)
  return (
    before.every((word) => prompt.text.includes(word)) &&
    behind.filter((word) => /[a-z]{2}/i.test(word)).length <= 1
  )
}

function common(first: string, second: string): string | null {
  const [one, other] = [first.split(/(\d+)/), second.split(/(\d+)/)]
  if (one.length !== other.length) return null
  const parts = one.map((part, index) => {
    if (part === other[index]) return quote(part)
    return index % 2 === 1 ? '\\d+' : null
  })
  return parts.includes(null) ? null : parts.join('')
}

function nameOf(line: string): string | null {
  const words = line.match(/[\w.@-]{2,}/g) ?? []
  return words.reduce<string | null>(
    (longest, word) => (word.length > (longest?.length ?? 0) ? word : longest),
    null,
  )
}
