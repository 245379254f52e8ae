// The text that `exec()` sends to a host. docs/internals/device.md explains the protocol.

import { quoteForShell as quote } from '../common/text.ts'
import { SET_UTF8_LOCALE } from '../target/locale.ts'
import { REPORT_PIPES } from './held-output.ts'
import { buildPrefixLines } from './startup-files.ts'
import type { Variable } from './variables.ts'

/** A command and the settings with which it runs. */
export interface Invocation {
  readonly command: string
  readonly cwd?: string | undefined
  readonly env?: readonly Variable[]
  readonly sudo?: boolean | string | undefined
  readonly shell?: string | false | undefined
}

/** Identifies the processes of a command on its host. */
export interface ProcessIds {
  /** A random ID in the arguments of the wrapper shell, by which the kill script recognises that shell. */
  readonly id: string
  /** The PID of the shell that sshd has started. It is also the ID of the command's POSIX session. */
  readonly session: number
  /** The PID of the wrapper shell, which waits for the command. Without sudo, it equals `session`. */
  readonly wrapper: number
}

/**
 * Returns a command line that starts a shell, which reports its PID and then reads a script from stdin. The
 * line is valid in sh, zsh, fish and csh.
 */
function startShell(id: string): string {
  return `/bin/sh -c 'echo "${id}:$$:$SHELL" >&2; exec /bin/sh -s ${id}'`
}

/**
 * Returns the command for the ssh exec request. It only starts a shell, and contains no text from the user.
 */
export function buildRequest(id: string): string {
  return `exec ${startShell(id)}`
}

/** Returns the line that replaces the running shell with a shell that runs as `user`. */
export function buildSudoLine(id: string, user: string): string {
  return `exec sudo -H -S -p ${id}:password: -u ${quote(user)} -- ${startShell(id)}\n`
}

/**
 * Returns the script that runs a command, and prints a mark before and after its output. The braces make the
 * shell read the whole script first, so that a partial script never runs, and the command cannot read the
 * rest of the script as its input.
 */
export function buildScript(
  { command, cwd, env = [] }: Invocation,
  { mark, shell, isUtf8 }: { mark: string; shell: string; isUtf8: boolean },
): string {
  return [
    // The trap keeps the wrapper shell alive if the command runs `kill 0`. The wrapper's own stderr is
    // discarded, so that messages such as "Killed" do not appear in the output
    '{ trap : HUP INT QUIT TERM; exec 3>&2 2>/dev/null; (exec 2>&3 3>&-',
    // The prefix `./` keeps `cd` from searching CDPATH, and from reading a leading `-` as an option
    ...(cwd === undefined
      ? []
      : [`cd ${quote(cwd.startsWith('/') ? cwd : `./${cwd}`)} || exit`, '_czmq_cwd=$PWD']),
    // With a lower SHLVL, bash would read .bashrc a second time
    'export SHLVL=2',
    ...env.map((each) => `export ${each.name}=${quote('secret' in each ? each.secret : each.value)} || exit`),
    ...(isUtf8 && !env.some(({ name }) => name === 'LC_CTYPE') ? [SET_UTF8_LOCALE.posix] : []),
    ...buildPrefixLines(shell, { names: env.map(({ name }) => name), hasCwd: cwd !== undefined }),
    REPORT_PIPES,
    `echo ${mark}open; echo ${mark}open >&2`,
    `exec ${quote(shell)} -c "$1"${quote(command)})`,
    'status=$? tries=60',
    // Retry writing the closing mark. The write fails if the command has left a full pipe in non-blocking
    // mode
    `for fd in 3 1; do until echo ${mark}$((1000 + status)) >&$fd || [ $((tries -= 1)) -le 0 ]; do sleep 1; done; done`,
    'exit $status; }\n',
  ].join('\n')
}

/**
 * Returns a script that ends the processes in a command's POSIX session and their descendants. It
 * sends SIGTERM, then SIGKILL after two seconds, and exits with 0 once no process is left.
 *
 * The script may run over a new connection, and the same host name may then lead to another machine.
 * So it kills nothing unless it finds `id` in the wrapper shell's arguments.
 *
 * Each PID is taken from the path `/proc/<pid>/stat`. The file's contents are unreliable for this,
 * because they include the process name, which may contain any character.
 */
export function buildKillScript({ id, session, wrapper }: ProcessIds): string {
  return String.raw`
export LC_ALL=C
table() {
  if [ -r /proc/self/stat ]; then grep . /proc/[0-9]*/stat 2>/dev/null
  else ps -A -o pid= -o state= -o ppid= -o pgid=; fi
}
members() {
  table | awk -v known=" $pids " -v except="$1" '
    /^\/proc/ { split($0, path, "/"); if (!sub(/.*\)/, path[3])) next }
    $2 !~ /^[ZX]/ {
      order[++count] = $1; parent[$1] = $3; group[$1] = $4
      if ($4 == ${session} || $5 == ${session} || index(known, " " $1 " ")) found[$1] = 1
    }
    END {
      do {
        more = 0
        for (pid in parent) if (!(pid in found) && (parent[pid] in found)) more = found[pid] = 1
      } while (more)
      for (i = 1; i <= count; i++) if ((order[i] in found) && group[order[i]] != except) printf "%s ", order[i]
      exit (count == 0)
    }'
}
case $({ tr '\0' ' ' </proc/${wrapper}/cmdline || ps -ww -o args= -p ${wrapper}; } 2>/dev/null) in
  *${id}*) pids=${wrapper} ;;
  *) echo 'its shell was not found' >&2; exit 1 ;;
esac
pids=$(members)
kill -TERM -${session} $(members ${session}) 2>/dev/null
for step in 0.02 0.08 0.2 0.2 0.5 0.5 0.5 KILL 0.1 KILL 0.4 KILL 1 0; do
  pids=$(members) || exit
  [ "$pids" ] || exit 0
  if [ $step = KILL ]; then kill -KILL -${session} $pids; else sleep $step || sleep 1; fi 2>/dev/null
done
echo "these processes are left: $pids" >&2
exit 1`
}
