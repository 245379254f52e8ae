// Programs such as ls quote file names on a terminal, and replace non-ASCII characters if no locale is
// set. The variables `QUOTING_STYLE` and `LC_CTYPE` prevent that, but they also affect other programs.
// For example, in a UTF-8 locale, grep omits lines that contain invalid bytes. So the variables are set
// only for statements that print file names ("listings").

import { findProgram, type Program, readPrograms, SHELL } from './shell-programs.ts'

/** Matches the programs that always print file names, and the usual aliases of ls. */
const LISTING_PROGRAM = /^(l[sla]?|v?dir|find|tree|file|zipinfo|lsof|findmnt|p?locate)$/
/** Matches the programs that print file names in verbose mode or in error messages. */
const FILE_PROGRAM =
  /^(cp|mv|rm|ln|install|(mk|rm)dir|ch(mod|own|grp)|touch|cat|head|tail|du|stat|rsync|tar)$/
/** Matches further commands that can safely run with a listing's `LC_CTYPE` and `QUOTING_STYLE`. */
const NEUTRAL_PROGRAM =
  /^(cd|pwd|echo|true|false|:|test|\[|for|end|sleep|date|id|whoami|hostname|uname|uptime|free|df|tee|readlink|realpath|(base|dir)name|(md5|sha\d+)sum)$/
const MAX_DEPTH = 2
/**
 * Matches the wildcards `?` and `[…]`. Their meaning depends on the locale: they stand for one character in a
 * UTF-8 locale, but for one byte if no locale is set.
 */
const CHARACTER_WILDCARD = /(?<!\$)\?|\[[^\s@*]/

/**
 * Returns whether at least one of the commands prints file names, and the locale affects none of the other
 * commands.
 */
export function isListing(commands: readonly Program[]): boolean {
  const all = commands.flatMap((each) => listStarted(each))
  // If a statement changes files and has a wildcard such as `?`, do not treat it as a listing. Setting a
  // locale could change which files are copied or removed
  if (all.some(changesFiles) && all.some(({ args }) => args.some((word) => CHARACTER_WILDCARD.test(word))))
    return false
  return all.some(printsNames) && all.every((each) => printsNames(each) || isNeutral(each))
}

/**
 * Returns the programs that a command runs, including those started by `sh -c`, `xargs` or
 * `find -exec`.
 */
function listStarted(program: Program, depth = 0): Program[] {
  const { name, args } = program
  const from = (at: number) => findProgram({ ...program, words: args.slice(at, at + 16) })
  const expand = (inner: Program[]) =>
    depth > MAX_DEPTH ? inner : inner.flatMap((each) => listStarted(each, depth + 1))
  if (SHELL.test(name) && args[0] === '-c') return expand(readPrograms(args[1] ?? ''))
  if (name === 'xargs') return expand([from(args.findIndex((word) => !/^[-\d{]/.test(word)))])
  if (name !== 'find') return [program]
  return [
    program,
    ...expand(args.flatMap((word, at) => (/^-(exec|ok)(dir)?$/.test(word) ? from(at + 1) : []))),
  ]
}

function changesFiles({ name, args }: Program): boolean {
  if (name === 'tar') return !/^(-?[a-zJ]*t|--list$)/.test(args[0] ?? '')
  return /^(cp|mv|rm|ln|install|rmdir|ch(mod|own|grp)|touch|rsync)$/.test(name)
}

function printsNames(program: Program): boolean {
  const { name, args } = program
  if (LISTING_PROGRAM.test(name) || (name === 'unzip' && args[0] === '-l')) return true
  if (name === 'tar' && /^-?[a-zJ]*[tv]/.test(args[0] ?? '')) return true
  const showsNames = (word: string) => /^(-[a-zA-Z]*v|--(verbose|list))|\P{ASCII}/u.test(word)
  return FILE_PROGRAM.test(name) && isNeutral(program) && args.some(showsNames)
}

/**
 * Returns whether a program can safely run while `LC_CTYPE` and `QUOTING_STYLE` are set for printing
 * file names. False for programs that process text or set variables.
 */
export function isNeutral({ name, args }: Program): boolean {
  // `QUOTING_STYLE` would remove the quotes that the format `%N` asks for
  if (name === 'stat') return !args.some((word) => /%[-\d]*N/.test(word))
  return (
    FILE_PROGRAM.test(name) ||
    NEUTRAL_PROGRAM.test(name) ||
    (name === 'wc' &&
      /^-[lc]+$/.test(args[0] ?? '') &&
      !args.slice(1).some((word) => /^-.*[mwL]|^--chars/.test(word)))
  )
}
