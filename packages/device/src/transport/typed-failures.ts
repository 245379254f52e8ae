import {
  AuthenticationFailed,
  type Circumstances,
  ConnectionLost,
  ConnectionRefused,
  DeviceError,
  HostKeyRefused,
  HostNotFound,
  Unreachable,
} from '../target/errors.ts'

type ErrorFactory = (message: string, about: Circumstances) => DeviceError

/** The connection errors that `ssh` and `telnet` print on many systems. */
const FAILURES: readonly [RegExp, ErrorFactory][] = [
  [/permission denied|authentication fail/i, (text, about) => new AuthenticationFailed(text, about)],
  [
    /host key verification failed/i,
    (text, about) =>
      new HostKeyRefused(text, { ...about, changed: /identification has changed/i.test(text) }),
  ],
  [/refused/i, (text, about) => new ConnectionRefused(text, about)],
  [/command not found|: not found/i, (text, about) => new DeviceError(text, about)],
  [
    /resolve|unknown host|not known|bad address|bad ip address|unable to find/i,
    (text, about) => new HostNotFound(text, about),
  ],
  [/timed out|no route|unreachable|not responding/i, (text, about) => new Unreachable(text, about)],
]

/** Creates the error for a client that exited on a jump host, based on its output. */
export function errorFromClientOutput(output: string, hop: string, about: Circumstances): DeviceError {
  const lines = output
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '')
  const [kind, line] = FAILURES.flatMap(([pattern, make]) => {
    const found = lines.find((each) => pattern.test(each))
    return found === undefined ? [] : [[make, found] as const]
  })[0] ?? [(text: string) => new ConnectionLost(text, about), lines.at(-1)]
  return kind(`${about.hop} cannot be reached from ${hop}: ${line ?? 'no output'}`, about)
}
