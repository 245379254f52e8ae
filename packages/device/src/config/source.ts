import { InvalidTemplate } from '../target/errors.ts'

/** Identifies one of the two configurations that are compared. */
export type Side = 'running' | 'desired'

/** A line as it was written, with its position. */
export interface SourceLine {
  readonly side: Side
  /** The line number, starting at 1. */
  readonly number: number
  readonly text: string
}

/** Matches keywords that may be followed by a secret, and the rest of the line. */
const SECRET_KEYWORD =
  /\b(password|secret|key|key-string|community|psk|md5|sha\w*|ascii-text|hexadecimal)\s.*/i
/**
 * The placeholder for a secret in a backup. It must never be sent, because a device would accept it as the
 * new password.
 */
export const HIDDEN_SECRET = '<hidden>'
const CONTROL_CHARACTER = /(?!\t)[\p{Cc}\ufffd]/u

/** Splits a configuration into lines. Ctrl-C, which delimits banners, becomes `^C`, as devices show it. */
export function splitSourceLines(text: string, side: Side): SourceLine[] {
  return text
    .replace(/^\ufeff/, '')
    .replaceAll('\x03', '^C')
    .split(/\r\n?|\n/)
    .map((line, index) => {
      const source = { side, number: index + 1, text: line }
      if (side === 'desired' && line.includes('\0'))
        throw invalidLineError(source, 'has a NUL character. If the file is UTF-16, save it as UTF-8')
      if (side === 'desired' && line.includes(HIDDEN_SECRET))
        throw invalidLineError(
          source,
          `has ${HIDDEN_SECRET} in place of a secret. Use a backup that includes the secrets`,
        )
      return source
    })
}

/**
 * Checks that a configuration line is plain text.
 *
 * @throws InvalidTemplate if the line contains a control character or undecodable bytes
 */
export function checkText(source: SourceLine): void {
  if (CONTROL_CHARACTER.test(source.text))
    throw invalidLineError(source, 'has a control character, or bytes of another encoding')
}

/** Returns the start of a line for error messages, with secrets removed. */
export function formatExcerpt({ text }: SourceLine): string {
  const shown = text.trim().slice(0, 200).replace(SECRET_KEYWORD, '$1 …')
  return JSON.stringify(shown.length > 80 ? `${shown.slice(0, 80)}…` : shown)
}

/** Creates the error for a line that `diff` cannot handle. */
export function invalidLineError(source: SourceLine, problem: string): InvalidTemplate {
  return new InvalidTemplate(
    `In the ${source.side} configuration, line ${source.number}, ${formatExcerpt(source)}, ${problem}`,
  )
}

/** Creates the error for a desired configuration without any statement. */
export function emptyConfigurationError(): InvalidTemplate {
  return new InvalidTemplate(
    'The desired configuration is empty, so everything would be removed. Pass the complete configuration',
  )
}
