import { InvalidTemplate } from '../target/errors.ts'
import { isEmpty, type Line, type Placeholder } from './lines.ts'

/** A value for a template. A list produces one line for each of its strings; `null` omits the line. */
export type Value = string | number | boolean | null | readonly string[]

const CONTROL_CHARACTER = /\p{Cc}/u

/**
 * Substitutes values into the lines of a template.
 *
 * @param source the template's name in error messages
 * @throws InvalidTemplate if a value is missing, or would break out of its line
 */
export function fill(lines: readonly Line[], find: (slot: Placeholder) => unknown, source: string): string[] {
  const filledLines = lines.filter((each) => !isEmpty(each))
  const following = new Map(filledLines.map((each, index) => [each, filledLines[index + 1]]))
  return lines.flatMap((line) => {
    try {
      const filled = fillLine(line, find)
      const next = following.get(line)
      if (filled.length !== 1 && next !== undefined && next.indent > line.indent)
        throw new Error(
          'a line that starts a block cannot have a list or null. Call a template for each block',
        )
      return filled
    } catch (error) {
      throw new InvalidTemplate(
        `${source}, line ${line.number}: ${error instanceof Error ? error.message : error}`,
      )
    }
  })
}

/** Fills in one line. A list produces several lines, and null produces none. */
function fillLine({ parts }: Line, find: (slot: Placeholder) => unknown): string[] {
  // Lets `${isTrunk && 'switchport mode trunk'}` omit its line when the condition is false
  const isAlone = parts.every((part) => typeof part !== 'string' || part.trim() === '')
  const texts = parts.map((part) => {
    if (typeof part === 'string') return [rejectControlCharacters(part, 'the text')]
    const value = find(part)
    return value === null || (value === false && isAlone) ? [] : stringifyValue(value, part.name)
  })
  if (texts.filter(({ length }) => length > 1).length > 1)
    throw new Error('a line cannot have two lists. Write a loop for one of them')
  return texts.reduce((starts, ends) => starts.flatMap((start) => ends.map((end) => start + end)), [''])
}

function stringifyValue(value: unknown, name: string): string[] {
  if (value === undefined) throw new Error(`there is no value for ${name}`)
  return [value].flat().map((each) => {
    if (!['string', 'number', 'boolean'].includes(typeof each) || Number.isNaN(each))
      throw new Error(
        `${name} is ${Number.isNaN(each) ? 'NaN' : typeof each}, not a string, a number, a boolean or a list of strings`,
      )
    return rejectControlCharacters(String(each), name)
  })
}

/**
 * Rejects control characters, because text after a line break would run as another command. The error names
 * only the character, since the value may be secret.
 */
function rejectControlCharacters(text: string, name: string): string {
  const code = CONTROL_CHARACTER.exec(text)?.[0].charCodeAt(0)
  if (code === undefined) return text
  if (code === 10 || code === 13)
    throw new Error(
      `${name} has a line break, which would start another command. For several lines, give a list`,
    )
  throw new Error(`${name} has the control character U+${code.toString(16).toUpperCase().padStart(4, '0')}`)
}
