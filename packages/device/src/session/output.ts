import { beforeLog, withoutLogs } from './logs.ts'

/** `[edit]`, `{master:0}[edit]` or `*(ex)[/configure]`: devices print them before prompts to tell where one is. */
const PLACE = /^[*!]*(\{[^{}]*\}|\([^()]*\)|\[[^[\]]*\]){1,4}$/

export interface OutputOptions {
  command: string
  /** Lines that the device prints by itself. */
  logs: readonly RegExp[]
  /** The prompt behind the output, and the lines that are printed before it. */
  prompt?: { readonly text: string; readonly lead: readonly string[] } | undefined
  /** A question was answered. If it took one key, the return behind the key has got a prompt of its own. */
  isAnswered?: boolean
}

/** The text of an output, from the lines between the echo and the prompt. */
export function outputOf(lines: readonly string[], options: OutputOptions): string {
  const { command, logs, prompt } = options
  const output = prompt === undefined ? lines : withoutLead(beforeFirstPrompt(lines, options), prompt.lead)
  return withoutLogs(output, command, logs).join('\n').replace(/\n$/, '')
}

/** A device shows its prompt again behind a message, and for a return that was not needed. */
function beforeFirstPrompt(lines: readonly string[], options: OutputOptions): readonly string[] {
  const { logs, prompt, isAnswered = false } = options
  let end = lines.length
  let isRepeated = isAnswered
  for (let at = lines.length - 1; at >= 0; at--) {
    const line = lines[at] ?? ''
    const before = beforeLog(line, logs)
    isRepeated ||= before !== null
    const text = (before ?? line).trim()
    if (isRepeated && text === prompt?.text.trim()) end = at
    else if (text !== '' && !isPlace(text)) break
  }
  return end === lines.length ? lines : lines.slice(0, end)
}

/** Does this line say where in the configuration the device is? */
export function isPlace(line: string): boolean {
  return PLACE.test(line)
}

/** Of the lines before another prompt than the last one, those that belong to it: the same as before, or places. */
export function leadOf(before: readonly string[], known: readonly string[]): readonly string[] {
  if (known.length > 0 && withoutLead(before, known).length < before.length)
    return before.slice(-known.length)
  return before.slice(before.findLastIndex((line) => !isPlace(line)) + 1)
}

/** One of the lines can be a clock. */
function withoutDigits(line: string): string {
  return line.replace(/\d+/g, '0')
}

/** Output without the lines that belong to the prompt. In another mode, or at another place in it, they are other ones. */
function withoutLead(output: readonly string[], lead: readonly string[]): readonly string[] {
  const start = output.length - lead.length
  const isSame = (line: string, index: number) => {
    const found = output[start + index] ?? ''
    return withoutDigits(found) === withoutDigits(line) || (isPlace(found) && isPlace(line))
  }
  return lead.length > 0 && start >= 0 && lead.every(isSame) ? output.slice(0, start) : output
}
