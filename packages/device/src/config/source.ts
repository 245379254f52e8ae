import { InvalidTemplate } from '../target/errors.ts'

/** Identifies one of the two configurations that are compared. */
export type Side = 'running' | 'desired'

/** A line as it was written, with its position. */
export interface Source {
  readonly side: Side
  /** The line number, starting at 1. */
  readonly number: number
  readonly text: string
}

/** Matches keywords that may be followed by a secret, and the rest of the line. */
const SECRET = /\b(password|secret|key|key-string|community|psk|md5|sha\w*|ascii-text|hexadecimal)\s.*/i
/** The placeholder for a secret in a backup. A device would accept it as the new password. */
export const HIDDEN = '<hidden>'
const CONTROL = /(?!\t)[\p{Cc}\ufffd]/u

/** Splits a configuration into lines. Ctrl-C, which delimits banners, becomes `^C`, as devices show it. */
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

/** @throws InvalidTemplate if the line contains a control character or undecodable bytes */
export function checkText(source: Source): void {
  if (CONTROL.test(source.text))
    throw unreadable(source, 'has a control character, or bytes of another encoding')
}

/** Returns the start of a line for error messages, with secrets removed. */
export function excerptOf({ text }: Source): string {
  const shown = text.trim().slice(0, 200).replace(SECRET, '$1 …')
  return JSON.stringify(shown.length > 80 ? `${shown.slice(0, 80)}…` : shown)
}

/** Creates the error for a line that `diff` cannot handle. */
export function unreadable(source: Source, problem: string): InvalidTemplate {
  return new InvalidTemplate(
    `In the ${source.side} configuration, line ${source.number}, ${excerptOf(source)}, ${problem}`,
  )
}

/** Creates the error for a desired configuration without any statement. */
export function nothingWanted(): InvalidTemplate {
  return new InvalidTemplate(
    'The desired configuration is empty, so everything would be removed. Pass the complete configuration',
  )
}
