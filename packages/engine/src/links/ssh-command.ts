// Builds the ssh command line, including the script that runs on the remote machine.

/** The settings for the `ssh` command. */
export interface SshSettings {
  /** The executable; `'ssh'` by default. */
  command?: string | undefined
  /**
   * Arguments to put before the host, such as `['-F', 'my_config']` or `['-o', 'ServerAliveInterval=60']`.
   * They take precedence over this package's options.
   */
  args?: readonly string[] | undefined
  /** How long to wait for a host to respond, in milliseconds; 30,000 by default. */
  timeout?: number | undefined
}

/** These options prevent password prompts, and detect a dead connection after 15 seconds. */
const SSH_CONFIG_OPTIONS = [
  'BatchMode=yes',
  'ConnectTimeout=10',
  'ServerAliveInterval=5',
  'ServerAliveCountMax=3',
  // Override interactive settings: banners, port forwarding, remote commands and persistent connections
  'LogLevel=ERROR',
  'ClearAllForwardings=yes',
  'RemoteCommand=none',
  'ControlMaster=no',
]

/** The script's exit code if the remote machine has neither czmq-engine nor a usable Python. */
export const EXIT_NOT_INSTALLED = 127

/**
 * Shell functions for the remote script. `has` tests whether a program exists. `ask` adds the login shell's
 * PATH, because nvm and Homebrew extend PATH only in the login profile.
 *
 * The script must survive single quoting in every login shell, including csh and fish, so it contains no
 * backslashes, exclamation marks or line breaks. User-supplied values are passed on stdin.
 */
const FIND_PROGRAM_SCRIPT = `has() { command -v "$1" > /dev/null; };
  ask() { more=$("$SHELL" -lic env < /dev/null 2> /dev/null | sed -n s/^PATH=//p); PATH=$PATH\${more:+:$more}; };`
const NODE_HOST_SCRIPT = 'if has czmq-engine; then exec czmq-engine --stdio; fi;'
const PYTHON_HOST_SCRIPT = `for each in python3 "$python"; do if has "$each"; then
    echo; echo "czmq-engine: python $(unset OMP_NUM_THREADS OMP_THREAD_LIMIT; nproc 2> /dev/null || getconf _NPROCESSORS_ONLN)";
    exec "$each" -c "import sys; exec(sys.stdin.buffer.read(int(sys.stdin.buffer.readline())))";
  fi; done;`
const SCRIPTS = {
  node: `${FIND_PROGRAM_SCRIPT} has czmq-engine || ask; ${NODE_HOST_SCRIPT} exit ${EXIT_NOT_INSTALLED}`,
  python: `${FIND_PROGRAM_SCRIPT} read -r python; case $python in "~/"*) python=$HOME/\${python#??};; esac; has czmq-engine || has python3 || has "$python" || ask; ${NODE_HOST_SCRIPT} ${PYTHON_HOST_SCRIPT} exit ${EXIT_NOT_INSTALLED}`,
}

/** Returns the arguments for ssh. */
export function buildSshArguments(
  host: string,
  language: 'node' | 'python',
  userArgs: readonly string[],
): string[] {
  const script = SCRIPTS[language].replace(/\n\s*/g, ' ')
  return [
    ...userArgs,
    '-T',
    ...SSH_CONFIG_OPTIONS.flatMap((each) => ['-o', each]),
    ...['--', host, `exec /bin/sh -c '${script}'`],
  ]
}

/** Extracts the host name: `n1` from `ada@n1` or `ssh://ada@n1:2222`. */
export function parseHostName(host: string): string {
  const name = host.slice(host.lastIndexOf('@') + 1)
  return host.startsWith('ssh://') ? name.replace(/^ssh:\/\//, '').replace(/:\d+\/?$|\/$/, '') : name
}

/** Throws a TypeError if the value is not a valid host. */
export function checkHost(host: unknown): void {
  if (typeof host !== 'string' || host === '')
    throw new TypeError(`A host must be a name such as 'n1' or 'ada@n1', not ${JSON.stringify(host)}`)
  // ssh would parse a host that starts with a dash as an option, and some options run programs
  if (host.startsWith('-') || parseHostName(host).startsWith('-'))
    throw new TypeError(
      `${JSON.stringify(host)} is an option, not a host. Pass ssh options in { ssh: { args } }`,
    )
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are intended
  if (/[\s\0-\x1f\x7f]/.test(host)) throw new TypeError(`The host ${JSON.stringify(host)} contains a space`)
}
