import { Cancelled } from '../target/errors.ts'
import { checkNames } from '../target/names.ts'
import type { Secret } from '../target/secret.ts'

/** Times are in ms. */
export interface DeviceOptions {
  /** The longest wait for a connection, and for each step of a login; 15 s by default. */
  connectTimeout?: number
  /** The longest silence while a command runs; 30 s by default. */
  timeout?: number
  /** How long the device must be silent after a learned prompt for the reply to be complete; 5 ms by default. */
  settle?: number
  /** The largest output of a command, in characters; 64 Mi by default. */
  maxOutput?: number
}

/** Options of one command. */
export interface CommandOptions {
  /** Answers to the command's questions. The first question that matches the last line applies. */
  answers?: readonly (readonly [question: RegExp, answer: string | Secret])[]
  /** The longest silence in ms. `AbortSignal.timeout()` limits the whole. */
  timeout?: number
  signal?: AbortSignal
  /** The command changes the prompt, or starts a program with another one, in a way that no driver knows. */
  newPrompt?: boolean
  /** The largest output, in characters; that of the device by default. */
  maxOutput?: number
}

/** Options of calls that change a device. */
export interface ChangeOptions extends CommandOptions {
  /**
   * What to do if a reply is unclear: neither empty, nor a known remark, nor a known refusal. `'warn'` emits a warning
   * and goes on. `'stop'` handles it as a refusal. The default is like `'warn'`, but a reply that is likely a refusal prevents the commit
   * or the save.
   */
  onUnclear?: 'warn' | 'stop'
  /** Replies that mean success, besides the driver's. The lines that a pattern matches are accepted; it may span several. */
  remarks?: readonly RegExp[]
}

/** Options of `confirm()`. */
export interface ConfirmOptions extends ChangeOptions {
  /** Also keep the configuration for the next start. */
  save?: boolean
}

export interface ConfigureOptions extends ConfirmOptions {
  /**
   * What to do if a line is refused. `'stop'`, the default, sends no further line. `'continue'` sends the others, and the
   * line's reply has `ok: false`. `'discard'` is like `'stop'`, but requires a device with a candidate configuration. Both
   * discard the candidate.
   */
  onError?: 'stop' | 'continue' | 'discard'
  /** The device rolls the lines back after this many minutes, unless `confirm()` follows. */
  confirm?: number
}

const COMMAND = ['answers', 'timeout', 'signal', 'newPrompt', 'maxOutput']
const CHANGE = [...COMMAND, 'onUnclear', 'remarks']
/** The names of the options, by method. */
const NAMES = {
  'a command': COMMAND,
  'save()': CHANGE,
  'confirm()': [...CHANGE, 'save'],
  'configure()': [...CHANGE, 'save', 'onError', 'confirm'],
  'backup()': [...COMMAND, 'secrets'],
  'a transfer': ['progress', 'protocol', 'checksum', 'timeout', 'signal'],
}

const DEFAULTS: Required<DeviceOptions> = {
  connectTimeout: 15_000,
  timeout: 30_000,
  settle: 5,
  maxOutput: 64 * 1024 * 1024,
}

/** @throws RangeError for a value that is not a positive number */
export function withDefaults(options: DeviceOptions): Required<DeviceOptions> {
  const names = Object.keys(DEFAULTS)
  checkNames('option of device()', options, names)
  const all = { ...DEFAULTS, ...options }
  for (const name of names) checkNumber(name, Reflect.get(all, name))
  return all
}

export function checkNumber(name: string, value: unknown): void {
  // Longer timers end at once in Node.js
  if (typeof value === 'number' && value > 0 && value <= 2 ** 31 - 1) return
  throw new RangeError(`${name} is ${String(value)}, not a number from 1 to ${2 ** 31 - 1}`)
}

/** Checks what a caller has given, before anything is opened. */
export function checkCommand(command: unknown, options: CommandOptions): void {
  if (typeof command !== 'string') throw new TypeError(`The command is ${typeof command}, not a string`)
  checkOptions('a command', options)
}

/** The same for the options of any method. */
export function checkOptions(method: keyof typeof NAMES, options: ChangeOptions): void {
  checkNames(`option of ${method}`, options, NAMES[method])
  const { timeout, answers, signal, onUnclear = 'warn', remarks = [] } = options
  if (onUnclear !== 'warn' && onUnclear !== 'stop')
    throw new TypeError(`onUnclear is ${String(onUnclear)}, not 'warn' or 'stop'`)
  if (!Array.isArray(remarks) || !remarks.every((each) => each instanceof RegExp))
    throw new TypeError('remarks is not an array of regular expressions')
  if (timeout !== undefined) checkNumber('timeout', timeout)
  const unclear = answers?.find(([question]) => !(question instanceof RegExp))
  if (unclear !== undefined)
    throw new TypeError(`A question in answers is ${typeof unclear[0]}, not a regular expression`)
  const broken = answers?.find(([, answer]) => typeof answer === 'string' && /[\r\n]/.test(answer))
  if (broken !== undefined)
    throw new TypeError(`The answer to ${broken[0]} has a line break: it would be a second answer`)
  if (signal?.aborted) throw new Cancelled('The signal was aborted before the command was sent')
}
