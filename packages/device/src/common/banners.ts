/**
 * Matches a multi-line banner. Its text is enclosed in delimiters, or ends at the line `EOF`. The text
 * may contain the delimiter, as in "Press ^C to leave", so a delimiter closes the banner only at the
 * end of a line. The exception is `"`, which can close it anywhere.
 *
 * Cisco ASA banners, which repeat the `banner` command on each line, do not match.
 */
const BANNER =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: IOS shows its delimiter as this character or as ^C
  /^ *(?:banner(?: [a-z-]+)?|header \w+(?: information)?) +(?!.*\n *banner )(?:"[\s\S]{0,65536}?(?:(?<!\\)"|" *$)|(?:(\^C|\x03)|([^\w\s])(?= *$))[\s\S]{0,65536}?(?:\1\2) *$)|^banner [a-z-]+\n(?:(?!banner ).*\n){0,1000}?EOF$/gm

/** Returns the indexes of the configuration lines that are banner text, even if they look like commands. */
export function findBannerLines(lines: readonly string[]): Set<number> {
  const text = lines.join('\n')
  const found = new Set<number>()
  let position = 0
  let index = 0
  for (const { 0: banner, index: start } of text.matchAll(BANNER))
    for (; position < start + banner.length; index++) {
      if (position > start) found.add(index)
      position += (lines[index]?.length ?? 0) + 1
    }
  return found
}
