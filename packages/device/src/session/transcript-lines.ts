// Releases up to 0.5.0 have stored transcripts in which a session's title is joined to the last line of the
// session before it. A device can also print a title, as with `grep === *.txt`, and such a line must stay whole.

const DAY_MS = 86_400_000
const TITLE_END = /, (\d{4}-\d\d-\d\dT[\d:.]{12}Z)(?:, format \d+)?$/
const TITLE_START = /=== \w+:\/\//g
const RECEIVED_LINE = /^(?:([\d:.]+) )?[<*] (.+)/s
const TYPED_LINE = /^(?:[\d:.]+ )?>/
/** Matches the empty last line of a session, if it was joined to another recorder's line before a title. */
const JOINED_EMPTY_LINE = /(?<=[^\n])\d\d:\d\d:\d\d\.\d{3} [<*] (?=\r?\n=== \w+:\/\/)/g

/** Yields the lines of a transcript, each with its index in the file. A joined title is a line of its own. */
export function* splitTranscriptLines(text: string): Generator<[index: number, line: string]> {
  const lines = text.replace(JOINED_EMPTY_LINE, '').split(/\r?\n/)
  const prompts = new Set<string>()
  let sessionStart = Number.NaN

  for (const [index, line] of lines.entries()) {
    if (TYPED_LINE.test(line)) prompts.add(toPromptKey(lines[index - 1] ?? ''))
    const titleTime = Date.parse(TITLE_END.exec(line.slice(-60))?.[1] ?? '')
    if (line.startsWith('=== ') && line.includes('://')) sessionStart = titleTime

    const at = Number.isNaN(titleTime) ? 0 : ([...line.matchAll(TITLE_START)].at(-1)?.index ?? 0)
    const before = line.slice(0, at)
    // A title that a device has printed is older than the line that shows it, and does not follow a prompt
    const isJoined =
      RECEIVED_LINE.test(before) &&
      (titleTime >= findTime(before, sessionStart) || prompts.has(toPromptKey(before)))
    if (isJoined) {
      sessionStart = titleTime
      yield [index, before]
    }
    yield [index, isJoined ? line.slice(at) : line]
  }
}

/** Returns when a line was received, in ms since 1970, or NaN if the file does not show that. */
function findTime(line: string, sessionStart: number): number {
  const timeOfDay = Date.parse(`1970-01-01T${RECEIVED_LINE.exec(line)?.[1]}Z`)
  return sessionStart + ((timeOfDay - (sessionStart % DAY_MS) + DAY_MS) % DAY_MS)
}

/** Returns a received line's text without its numbers, which may be a clock or an exit status. */
function toPromptKey(line: string): string {
  return RECEIVED_LINE.exec(line)?.[2]?.replace(/\d+/g, '0') ?? ''
}
