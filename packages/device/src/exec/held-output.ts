// A background job that still has a command's output would get SIGPIPE once the channel is closed. On Linux,
// a second channel can open the same pipes through /proc, and leave a `cat` that reads each until the job ends.

/** Identifies the pipes of a command's stdout and stderr. */
export interface OutputPipes {
  /** Identifies the running kernel, because a new connection may lead to another machine. */
  readonly bootId: string
  readonly inodes: readonly string[]
}

const BOOT_ID_FILE = '/proc/sys/kernel/random/boot_id'

/** The line with which the wrapper reports its pipes. It starts no process. Linux shows `ino` since 5.14. */
export const REPORT_PIPES: string = `[ -r ${BOOT_ID_FILE} ] && read -r _czmq_boot <${BOOT_ID_FILE} && for _czmq_fd in /proc/self/fdinfo/1 /proc/self/fdinfo/2; do [ -r $_czmq_fd ] && while read -r _czmq_line; do case $_czmq_line in ino:*) echo "czmq-pipe $_czmq_boot $_czmq_line" >&2; esac; done <$_czmq_fd; done`

/** Returns the pipes that {@link REPORT_PIPES} has printed, or null if the host has shown none. */
export function parsePipes(preamble: string): OutputPipes | null {
  const found = [...preamble.matchAll(/czmq-pipe ([\da-f-]{36}) ino:\s*(\d+)\n/g)]
  const bootId = found[0]?.[1]
  return bootId === undefined ? null : { bootId, inodes: found.map(([, , inode = '']) => inode) }
}

/**
 * Returns a script that starts a reader for each of the pipes that a process still has open. It exits with 0
 * if it has started one. It checks each pipe again after opening it, because the process may have reused the
 * descriptor, and a reader on another pipe would take its data.
 */
export function buildDrainScript({ bootId, inodes }: OutputPipes): string {
  return String.raw`
export LC_ALL=C QUOTING_STYLE=literal
cd / && [ "$(cat ${BOOT_ID_FILE})" = ${bootId} ] || exit
status=1
for inode in ${inodes.join(' ')}; do
  for path in $(ls -ln /proc/[0-9]*/fd/ 2>/dev/null |
    awk -v pipe="pipe:[$inode]" '/^\/proc/ { sub(/:$/, ""); folder = $0 } $NF == pipe { print folder $(NF - 2) }'); do
    ([ -p "$path" ] && exec 4<"$path" && grep -q "^ino:[^0-9]*$inode$" /proc/self/fdinfo/4 &&
      { trap '' HUP; cat <&4 >/dev/null 2>&1 & }) && status=0 && break
  done
done
exit $status`
}
