import { InvalidTemplate } from '../target/errors.ts'

/** Which of the two configurations a text is. */
export type Side = 'running' | 'desired'

/** A line as it was written, and where. */
export interface Source {
  readonly side: Side
  /** From 1. */
  readonly number: number
  readonly text: string
}

/** What follows these words may be a secret. */
const SECRET = /\b(password|secret|key|key-string|community|psk|md5|sha\w*|ascii-text|hexadecimal)\s.*/i
/** What a backup has in place of a secret. A device would take it as the new password. */
export const HIDDEN = '<hidden>'
const CONTROL = /(?!\t)[\p{Cc}\ufffd]/u

/** The lines of a configuration. Devices show the character Ctrl-C, which ends a banner, as `^C`. */
export function sourcesOf(text: string, side: Side): Source[] {
  return text
    .replace(/^\ufeff/, '')
    .replaceAll('\x03', '^C')
    .split(/\r\n?|\n/)
    .map((line, index) => {
      const source = { side, number: index + 1, text: line }
      if (side === 'desired' && line.includes('\0'))
        throw unreadable(source, 'has a NUL character. If the file is UTF-16, save it as UTF-8')
      if (side === 'desired' && line.includes(HIDDEN))
        throw unreadable(source, `has ${HIDDEN} in place of a secret. Use a backup that has kept its secrets`)
      return source
    })
}

/** @throws InvalidTemplate if a line that is to be sent is not text */
export function checkText(source: Source): void {
  if (CONTROL.test(source.text))
    throw unreadable(source, 'has a control character, or bytes of another encoding')
}

/** The start of a line, without secrets, for messages. */
export function excerptOf({ text }: Source): string {
  const shown = text.trim().slice(0, 200).replace(SECRET, '$1 …')
  return JSON.stringify(shown.length > 80 ? `${shown.slice(0, 80)}…` : shown)
}

/** The error for a line that `diff` cannot account for. */
export function unreadable(source: Source, problem: string): InvalidTemplate {
  return new InvalidTemplate(
    `In the ${source.side} configuration, line ${source.number}, ${excerptOf(source)}, ${problem}`,
  )
}

/** The error for a desired configuration in which no line counts. */
export function nothingWanted(): InvalidTemplate {
  return new InvalidTemplate(
    'The desired configuration is empty, so everything would be removed. Pass the complete configuration',
  )
}
