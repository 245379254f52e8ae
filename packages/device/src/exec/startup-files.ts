// Some shells read startup files before they run a command, and those files may change the folder or a
// variable. So the wrapper keeps copies of `cwd` and `env` in private variables, and the command begins by
// evaluating `$_czmq`, a line in the shell's own syntax that applies the copies and removes them.

import { quoteForShell as quote } from '../common/text.ts'

/** The name of a variable, and the name of the private variable that has its value. */
type Copy = readonly [name: string, copy: string]

interface Dialect {
  /** Matches the shell's path. */
  readonly program: RegExp
  /** A test for the wrapper, if the shell does not always read a startup file. */
  readonly condition?: string
  /** The text before the command. A line break in it would shift the line numbers in the shell's errors. */
  readonly prefix: string
  /** Matches more names like those of `MAINTAINED_NAMES`. In zsh, assigning to `UID` would change the user. */
  readonly reserved?: RegExp
  /** Returns to `$_czmq_cwd` if the shell has left it, bypassing any function or alias named `cd`. */
  readonly enter: string
  assign(copies: readonly Copy[]): string[]
  remove(names: readonly string[]): string[]
}

/** Variables that shells set by themselves, whatever the environment has. */
const MAINTAINED_NAMES = /^(_|IFS|PWD|SHLVL)$/

const DIALECTS: readonly Dialect[] = [
  {
    program: /(^|\/)bash([-\d][^/]*)?$/,
    condition: '[ "$BASH_ENV" ]',
    prefix: 'eval "$_czmq"; ',
    reserved: /^(E?UID|PPID|BASHOPTS|SHELLOPTS)$/,
    enter: '[[ $PWD = "$_czmq_cwd" ]] || builtin cd "$_czmq_cwd" || exit',
    assign: (copies) => [`export ${copies.map(([name, copy]) => `${name}="$${copy}"`).join(' ')} || exit`],
    remove: (names) => [`unset ${names.join(' ')}`],
  },
  {
    program: /(^|\/)zsh([-\d][^/]*)?$/,
    prefix: 'eval "$_czmq" || exit; ',
    reserved: /^(E?[UG]ID|USERNAME)$/,
    enter: '[[ $PWD = "$_czmq_cwd" ]] || builtin cd -q "$_czmq_cwd" || exit',
    assign: (copies) => [
      `for _czmq _czmq_value in ${copies.map(([name, copy]) => `${name} "$${copy}"`).join(' ')}`,
      // zsh's own arrays and constants, such as `path` and `status`, cannot take a string
      `do case \${(Pt)_czmq-} in a*special*|*readonly*special*) ;; *) typeset -gx +r "$_czmq=$_czmq_value" || exit; esac`,
      'done',
    ],
    remove: (names) => [`unset _czmq_value ${names.join(' ')}`],
  },
  {
    program: /(^|\/)fish([-\d][^/]*)?$/,
    prefix: 'eval "$_czmq"; ',
    reserved: /^(umask|version|hostname|history|(pipe)?status|status_generation|fish_pid|FISH_VERSION)$/,
    enter: 'test "$PWD" = "$_czmq_cwd"; or builtin cd "$_czmq_cwd"; or exit',
    assign: (copies) => copies.map(([name, copy]) => `set -gx ${name} "$${copy}"`),
    remove: (names) => names.map((name) => `set -e ${name}`),
  },
  {
    program: /(^|\/)(t|bsd-)?csh([-\d][^/]*)?$/,
    prefix: 'eval "$_czmq"\n',
    // After `exit`, tcsh would still run the remaining lines of the command
    enter:
      'if (x$cwd:q != x$_czmq_cwd:q) chdir $_czmq_cwd:q; if ($status && x$cwd:q != x$_czmq_cwd:q) exec /bin/sh -c false',
    assign: (copies) => copies.map(([name, copy]) => `setenv ${name} $${copy}:q`),
    remove: (names) => names.map((name) => `unsetenv ${name}`),
  },
]

/**
 * Returns lines for the wrapper that set `$1` to the text that must precede the command. That text is empty
 * if no startup file can interfere. The wrapper must have exported `names`, and set `$_czmq_cwd` if `hasCwd`.
 */
export function buildPrefixLines(
  shell: string,
  { names, hasCwd }: { names: readonly string[]; hasCwd: boolean },
): string[] {
  const dialect = DIALECTS.find(({ program }) => program.test(shell))
  const copies = names
    .filter((name) => !MAINTAINED_NAMES.test(name) && !dialect?.reserved?.test(name))
    .map((name, at): Copy => [name, `_czmq${at}`])
  if (dialect === undefined || (copies.length === 0 && !hasCwd)) return ["set -- ''"]
  const privateNames = [...copies.map(([, copy]) => copy), ...(hasCwd ? ['_czmq_cwd'] : []), '_czmq']
  const steps = [
    ...(hasCwd ? [dialect.enter] : []),
    ...(copies.length > 0 ? dialect.assign(copies) : []),
    ...dialect.remove(privateNames),
  ]
  return [
    `if ${dialect.condition ?? ':'}; then`,
    ...copies.map(([name, copy]) => `${copy}=$${name}`),
    `_czmq=${quote(steps.join('; '))}`,
    `export ${privateNames.join(' ')}`,
    `set -- ${quote(dialect.prefix)}; else set -- ''; fi`,
  ]
}
