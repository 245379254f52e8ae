import { createHash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { homedir, hostname, userInfo } from 'node:os'
import type { ResolvedConfig } from '../ssh-resolve.ts'

const SPACE_BEFORE_ABSOLUTE_PATH = / (?=[/~\\]|[A-Za-z]:[/\\]|__PROGRAMDATA__)/

/**
 * Returns the files of an option that takes several. `ssh -G` joins them with spaces, which is ambiguous
 * because paths may contain spaces too. So this function finds the configuration line that set the option,
 * and uses its quoting. If there is no such line, the files are ssh's defaults, and the text is split before
 * each absolute path.
 *
 * @param own the configuration that ssh was given
 */
export async function resolveFileList(
  option: string,
  { values, log }: ResolvedConfig,
  own: string,
): Promise<string[]> {
  const [printed = 'none'] = values.get(option) ?? []
  if (printed === 'none') return []
  const expansions = new Map(
    Array.from(log.matchAll(/^debug3: expanded \w+ '(.*)' -> '(.*)'\r?$/gm), ([, from, to]) => [from, to]),
  )
  const read = new Set(
    Array.from(log.matchAll(/^debug1: Reading configuration data (.*?)\r?$/gm), ([, file = '']) => file),
  )
  const texts = await Promise.all([...read].map((file) => readFile(file, 'utf8').catch(() => '')))
  const lines = [own, ...texts].join('\n').matchAll(new RegExp(`^[ \\t]*"?${option}"?[ \\t=]+(.*)`, 'gim'))
  const written = Array.from(lines, ([, rest = '']) => splitArguments(rest))
  const found = [
    ...written.map((files) => files.map((file) => expansions.get(file) ?? file)),
    ...written,
  ].find((files) => files.join(' ') === printed)
  return (found ?? printed.split(SPACE_BEFORE_ABSOLUTE_PATH)).map(expandHome)
}

/** Splits an ssh_config line into words, removing quotes, escapes and any comment. */
function splitArguments(text: string): string[] {
  const words: string[] = text.match(/(?:"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|\\.|[^\s"'\\])+/g) ?? []
  const comment = words.findIndex((word) => word.startsWith('#'))
  return words
    .slice(0, comment < 0 ? undefined : comment)
    .map((word) =>
      word.replace(
        /\\(["'\\ ])|"((?:\\.|[^"\\])*)"|'((?:\\.|[^'\\])*)'/g,
        (_, escaped?: string, double?: string, single?: string) =>
          escaped ?? (double ?? single ?? '').replace(/\\(["'\\])/g, '$1'),
      ),
    )
}

/** Expands a leading `~` or `__PROGRAMDATA__`, the system folder on Windows. */
export function expandHome(path: string): string {
  return path
    .replace(/^~(?=[/\\])/, () => homedir())
    .replace(/^__PROGRAMDATA__/, () => process.env.ProgramData ?? 'C:\\ProgramData')
}

/**
 * Expands ssh's tokens, such as `%h`, and environment variables in a path. `ssh -G` does not expand them in
 * `IdentityFile`.
 *
 * @param name the host as the user wrote it
 */
export function expandTokens(path: string, { values }: ResolvedConfig, name: string): string {
  const [h = name, p = '22', r = '', k = name] = ['hostname', 'port', 'user', 'hostkeyalias'].map(
    (each) => values.get(each)?.[0],
  )
  const l = hostname()
  const tokens: Readonly<Record<string, () => string>> = {
    ...Object.fromEntries(
      Object.entries({ h, p, r, k, l, n: name, j: '', '%': '%' }).map(([key, text]) => [key, () => text]),
    ),
    C: () => createHash('sha1').update(`${l}${h}${p}${r}`).digest('hex'),
    L: () => l.replace(/\..*/, ''),
    d: () => userInfo().homedir,
    i: () => String(userInfo().uid),
    u: () => userInfo().username,
  }
  return expandHome(path).replace(
    /%(.)|\$\{(\w+)\}/g,
    (all, token?: string, variable = '') =>
      (token === undefined ? process.env[variable] : tokens[token]?.()) ?? all,
  )
}
