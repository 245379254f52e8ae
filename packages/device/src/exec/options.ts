import { Cancelled } from '../target/errors.ts'
import { checkNames } from '../target/names.ts'
import { originOf, type Secret } from '../target/secret.ts'

/** The options of `exec()`. */
export interface ExecOptions {
  /**
   * The command's input; empty by default. A stream can be used for one call only, and is destroyed when that
   * call ends.
   */
  stdin?: string | Uint8Array | AsyncIterable<string | Uint8Array> | undefined
  /**
   * A stream that receives the bytes of stdout as they arrive. The reply then omits them. The call does not
   * end the stream.
   */
  stdout?: NodeJS.WritableStream | undefined
  /** Like `stdout`, for stderr. */
  stderr?: NodeJS.WritableStream | undefined
  /**
   * The working directory. `~` and variables are not expanded. A relative path is resolved against the
   * directory in which a login starts.
   */
  cwd?: string | undefined
  /** Additional environment variables. The values are not expanded or put on any command line. */
  env?: Readonly<Record<string, string | Secret>> | undefined
  /**
   * Runs the whole command through sudo, as root or as the named user. If sudo asks for a password,
   * `secrets.enable` is sent, or `password` if that secret is not set. A rejected password is not retried.
   */
  sudo?: boolean | string | undefined
  /**
   * The program that runs the command with `-c`; the login shell by default. Set it to `false` for hosts
   * without `/bin/sh`. The command is then sent unchanged and cannot be stopped, and `cwd`, `env` and `sudo`
   * are not allowed.
   */
  shell?: string | false | undefined
  /** With `'continue'`, a non-zero exit status does not reject the call. The reply then has `ok: false`. */
  onError?: 'stop' | 'continue' | undefined
  /**
   * How long in ms the command may run after its last output, or the last input sent; the device's `timeout`
   * by default. `Infinity` means no limit. If neither the call nor the device sets it, a call that has sent
   * more than 64 KiB of input has no limit. Use `AbortSignal.timeout()` to limit the total time.
   */
  timeout?: number | undefined
  /** Ends the command's processes, after which the call rejects with `Cancelled`. */
  signal?: AbortSignal | undefined
  /**
   * The maximum number of characters that the reply collects from stdout and stderr together; the device's
   * `maxOutput` by default.
   */
  maxOutput?: number | undefined
}

/** Linux refuses to start a program with an argument or a variable of this size. */
const ARGUMENT_LIMIT_BYTES = 128 * 1024

const isName = (value: unknown) => typeof value === 'string' && value !== ''
const hasMethod = (value: unknown, name: PropertyKey) => typeof Object(value)[name] === 'function'

type Expectation = readonly [description: string, test: (value: unknown) => boolean]
const WRITABLE: Expectation = [
  'a writable stream',
  (value) => hasMethod(value, 'write') && hasMethod(value, 'on'),
]
const NUMBER: Expectation = ['a number', (value) => typeof value === 'number']
const EXPECTATIONS: Readonly<Record<keyof ExecOptions, Expectation>> = {
  stdin: [
    'a string, bytes or a readable stream',
    (value) => isData(value) || hasMethod(value, Symbol.asyncIterator),
  ],
  stdout: WRITABLE,
  stderr: WRITABLE,
  cwd: ['a path', isName],
  env: [
    'an object of names and values',
    (value) => Object(value) === value && !hasMethod(value, Symbol.iterator),
  ],
  sudo: ["a boolean or a user's name", (value) => typeof value === 'boolean' || isName(value)],
  shell: ['false or a program', (value) => value === false || isName(value)],
  onError: ["'stop' or 'continue'", (value) => value === 'stop' || value === 'continue'],
  timeout: NUMBER,
  signal: ['an AbortSignal', (value) => hasMethod(value, 'addEventListener')],
  maxOutput: NUMBER,
}

/** Returns whether a value is text or bytes. */
export function isData(value: unknown): value is string | Uint8Array {
  return typeof value === 'string' || value instanceof Uint8Array
}

/**
 * Validates the arguments of `exec()` before anything is opened. Error messages quote neither the command nor
 * the values of variables, because these may be confidential.
 */
export function checkExec(command: unknown, options: ExecOptions): void {
  if (typeof command !== 'string') throw new TypeError(`The command is ${typeof command}, not a string`)
  checkTypes(options)
  const { cwd, env = {}, sudo, shell, timeout = 1, maxOutput = 1, signal } = options
  for (const [name, value] of Object.entries({ 'The command': command, cwd, sudo, shell }))
    if (typeof value === 'string') checkArgument(name, value)
  for (const [name, value] of Object.entries(env)) checkVariable(name, value)
  for (const [name, value] of Object.entries({ timeout, maxOutput }))
    if (!(value > 0 && value < 2 ** 31) && !(name === 'timeout' && value === Number.POSITIVE_INFINITY))
      throw new RangeError(`${name} is ${value}, not a number from 1 to ${2 ** 31 - 1}`)
  if (shell === false && (cwd || sudo || Object.keys(env).length > 0))
    throw new TypeError('cwd, env and sudo need a shell, but shell is false')
  // Given an empty command, ssh would start a login shell, which would run stdin as a script
  if (shell === false && command === '') throw new TypeError('The command is empty')
  if (signal?.aborted) throw new Cancelled('The signal was aborted before the command was sent')
}

/**
 * Rejects unknown options, because a misspelt option could run the command in the wrong folder or as the
 * wrong user.
 */
function checkTypes(options: ExecOptions): void {
  if (Object(options) !== options || Array.isArray(options))
    throw new TypeError('The options of exec() must be an object. Write arguments into the command')
  checkNames('exec()', options, Object.keys(EXPECTATIONS))
  for (const [name, value] of Object.entries(options)) {
    const [description, test] = EXPECTATIONS[name as keyof ExecOptions]
    if (value !== undefined && !test(value)) throw new TypeError(`${name} must be ${description}`)
  }
}

/**
 * Checks that a shell can export a variable with this name and value.
 *
 * @throws TypeError or RangeError if the name or the value is invalid
 */
export function checkVariable(name: string, value: string | Secret): void {
  if (!/^[A-Za-z_]\w*$/.test(name))
    throw new TypeError(
      `${JSON.stringify(name.replace(/=.*/s, '=…'))} cannot be the name of a variable. Use letters, digits and _`,
    )
  if (typeof value === 'string') checkArgument(`The variable ${name}`, `${name}=${value}`)
  else if (originOf(value) === undefined)
    throw new TypeError(`The variable ${name} is ${typeof value}, not a string or a secret`)
}

function checkArgument(what: string, text: string): void {
  if (text.includes('\0')) throw new TypeError(`${what} has a NUL character. Pass such data as stdin`)
  if (Buffer.byteLength(text) >= ARGUMENT_LIMIT_BYTES)
    throw new RangeError(`${what} has 128 KiB or more. Pass long text as stdin`)
}
