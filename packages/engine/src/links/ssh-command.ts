// The command line of ssh, and what runs on the other machine.

/** How `ssh` is called. */
export interface SshSettings {
  /** The program: `'ssh'` by default. */
  command?: string | undefined
  /**
   * Its arguments before the host: `['-F', 'my_config']`, or `['-o', 'ServerAliveInterval=60']`. They take precedence over
   * those of this package.
   */
  args?: readonly string[] | undefined
  /** Milliseconds in which a host must have responded; 30 000 by default. */
  timeout?: number | undefined
}

/** Nothing asks for a password in the middle of a program, and a dead connection is noticed after 15 seconds. */
const OPTIONS = [
  'BatchMode=yes',
  'ConnectTimeout=10',
  'ServerAliveInterval=5',
  'ServerAliveCountMax=3',
  // Settings for people, which would disturb: banners, ports, commands, and a connection that stays when this program has ended
  'LogLevel=ERROR',
  'ClearAllForwardings=yes',
  'RemoteCommand=none',
  'ControlMaster=no',
]

/** The exit code if nothing is installed there. */
export const NOTHING_THERE = 127

/**
 * Programs that only the profile of a login shell makes known are found, too: those of nvm or Homebrew. Every login shell must
 * understand it between single quotes, csh and fish as well: so there are no backslashes, exclamation marks and line ends. Values of
 * users come on stdin.
 */
const FIND = `has() { command -v "$1" > /dev/null; };
  ask() { more=$("$SHELL" -lic env < /dev/null 2> /dev/null | sed -n s/^PATH=//p); PATH=$PATH\${more:+:$more}; };`
const HOST = 'if has czmq-engine; then exec czmq-engine --stdio; fi;'
const PYTHON = `for each in python3 "$python"; do if has "$each"; then
    echo; echo "czmq-engine: python $(unset OMP_NUM_THREADS OMP_THREAD_LIMIT; nproc 2> /dev/null || getconf _NPROCESSORS_ONLN)";
    exec "$each" -c "import sys; exec(sys.stdin.buffer.read(int(sys.stdin.buffer.readline())))";
  fi; done;`
const SCRIPTS = {
  node: `${FIND} has czmq-engine || ask; ${HOST} exit ${NOTHING_THERE}`,
  python: `${FIND} read -r python; case $python in "~/"*) python=$HOME/\${python#??};; esac; has czmq-engine || has python3 || has "$python" || ask; ${HOST} ${PYTHON} exit ${NOTHING_THERE}`,
}

/** Arguments for ssh. */
export function sshArguments(host: string, language: 'node' | 'python', own: readonly string[]): string[] {
  const script = SCRIPTS[language].replace(/\n\s*/g, ' ')
  return [
    ...own,
    '-T',
    ...OPTIONS.flatMap((each) => ['-o', each]),
    ...['--', host, `exec /bin/sh -c '${script}'`],
  ]
}

/** `n1` of `ada@n1` and `ssh://ada@n1:2222`. */
export function nameOfHost(host: string): string {
  const name = host.slice(host.lastIndexOf('@') + 1)
  return host.startsWith('ssh://') ? name.replace(/^ssh:\/\//, '').replace(/:\d+\/?$|\/$/, '') : name
}

/** @throws TypeError unless it can be the name of a host */
export function checkHost(host: unknown): void {
  if (typeof host !== 'string' || host === '')
    throw new TypeError(`A host must be a name such as 'n1' or 'ada@n1', not ${JSON.stringify(host)}`)
  // ssh would take it for an option, and some of these run programs
  if (host.startsWith('-') || nameOfHost(host).startsWith('-'))
    throw new TypeError(
      `${JSON.stringify(host)} is an option, not a host. Options of ssh belong to { ssh: { args } }`,
    )
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these are meant
  if (/[\s\0-\x1f\x7f]/.test(host)) throw new TypeError(`The host ${JSON.stringify(host)} contains a space`)
}
