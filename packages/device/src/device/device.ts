import type { Rule } from '../session/machine.ts'
import type { Topic } from '../session/observer.ts'
import { routeOf, type Target } from '../target/place.ts'
import { type BackupOptions, backup } from './backup.ts'
import { configure, confirm, save } from './configure.ts'
import { Connection } from './connection.ts'
import { asDifference, difference, linesFrom } from './difference.ts'
import { type Copier, type Files, filesOf, withCopier } from './files.ts'
import { guardable } from './guard.ts'
import {
  type ChangeOptions,
  type CommandOptions,
  type ConfigureOptions,
  type ConfirmOptions,
  checkCommand,
  checkOptions,
  type DeviceOptions,
  withDefaults,
} from './options.ts'
import { Queue } from './queue.ts'
import type { Reply } from './reply.ts'
import { transfer } from './transfer.ts'

/** A device: call it with a command. Calls run one after the other; the first one logs in, and so does the next one after a session has ended. */
export interface Device extends AsyncDisposable, Files {
  /**
   * Resolves to what the command prints.
   *
   * @throws CommandFailed if the device refuses it, or its exit status is not 0
   */
  (command: string, options?: CommandOptions): Promise<string>
  /** Resolves to the full reply. A command that fails has `ok: false`. */
  run(command: string, options?: CommandOptions): Promise<Reply>
  /**
   * Switches to a mode of the driver, by the shortest path: `privileged` or `config`, for example. It is left by entering
   * another one.
   *
   * @throws ModeUnreachable if the driver has no such mode, or no path to it
   * @throws AuthenticationFailed if the secret for it is wrong
   */
  enter(mode: string): Promise<void>
  /**
   * Sends the lines of a configuration one by one, and returns to the mode before. Resolves to their replies. A reply
   * that is neither a known remark nor a known refusal has `ok: false` and `unclear: true`, and causes a warning.
   *
   * @throws CommandFailed if the device refuses a line: `reply` is that of the line, `replies` are those before it
   * @throws InvalidTemplate for a line that cannot be sent, and InvalidDriver for an option that the device does not have; nothing was sent then
   */
  configure(lines: string | readonly string[], options?: ConfigureOptions): Promise<Reply[]>
  /**
   * Confirms the trial commit of `configure(lines, { confirm })`, so that the device does not roll it back. Resolves to the replies.
   *
   * @throws NothingToConfirm if none waits, or if it is too late
   * @throws InvalidDriver if the device has no trial commits
   */
  confirm(options?: ConfirmOptions): Promise<Reply[]>
  /**
   * Resolves to the lines that turn the running configuration into the desired one. That must be complete: anything that it
   * omits is removed.
   */
  diff(wanted: string | readonly string[]): Promise<string[]>
  /**
   * Keeps the running configuration for the next start. On a device that does so by itself, nothing is sent.
   *
   * @throws CommandFailed if the device does not report success
   */
  save(options?: ChangeOptions): Promise<void>
  /**
   * Resolves to the whole configuration, without lines that change by themselves, such as times and sizes. If the
   * device has withheld its secrets, a warning says so.
   *
   * @throws CommandFailed if the device refuses to show it, or the output is incomplete
   * @throws InvalidDriver if the driver has no command for it
   */
  backup(options?: BackupOptions): Promise<string>
  /** Resolves to the name of the driver that fits the device, or to `common`. It sends only commands that read, such as `show version`. */
  detect(): Promise<string>
  /** Logs in now, and not with the first command. If a session was lost, this accepts that its mode and directory are lost, too. */
  open(): Promise<void>
  /** Ends the session. The next command would open another one. If that rolls a trial commit back, a warning says so. */
  close(): Promise<void>
  /**
   * Calls `listener` with each new state of the session: `connecting`, `login`, `learning`, a mode or `closed`; or with all text that
   * the device sends, as soon as it is received: echo, output, prompts, and what it prints by itself. Secrets are hidden in it.
   *
   * @returns a function that removes the listener
   */
  on(event: Topic, listener: (text: string) => void): () => void
  /**
   * Appends a transcript of this session and of later ones to a file that only its owner can read. Secrets are hidden in it. Commands
   * are refused while it cannot be written. `device('replay:///path/file')` plays it.
   *
   * @throws TranscriptFailed if the file cannot be written
   */
  record(file: string): void
  /** The host. */
  readonly name: string
  /**
   * The mode that the device is in, or null while no session is open. It is `other` if the driver does not know the prompt, and `exec`
   * if it has no modes.
   */
  readonly mode: string | null
  /** The last host that accepted the login, as `user@host:port`: the device or a jump host. It is null before the first login. */
  readonly reached: string | null
  /** Rules for this device only. They take precedence over those of its driver. */
  readonly rules: Map<string, Rule>
}

/**
 * Creates a device, which connects at its first command. With several targets, the last is the device and the others are jump
 * hosts, the nearest first.
 *
 * @throws InvalidUrl, UnsupportedProtocol or DriverNotFound
 * @example
 * const host = device('ssh://ada@host.example.org')
 * console.log(await host('uname -a'))
 */
export function device(target: Target | readonly Target[], options: DeviceOptions = {}): Device {
  const connection = new Connection(routeOf(target), withDefaults(options))
  const queue = new Queue()
  const run = async (command: string, about: CommandOptions = {}): Promise<Reply> => {
    checkCommand(command, about)
    return queue.run(() => connection.run(command, about))
  }
  const close = () => queue.run(() => connection.close())
  const call = async (command: string, about: CommandOptions = {}): Promise<string> => {
    const reply = await run(command, about)
    if (!reply.ok) throw connection.replies.refusal(reply)
    return reply.text
  }
  const open = async () => {
    await queue.run(() => connection.begin())
  }
  const enter = (mode: string) => queue.run(() => connection.begin().then(() => connection.enter(mode)))
  const on: Device['on'] = (event, listener) => connection.observer.on(event, listener)
  const copier: Copier = (...about) => transfer(connection, ...about)
  const parts = {
    ...filesOf(connection.name, copier, (work) => queue.run(work)),
    run,
    enter,
    configure: async (text: string | readonly string[], about: ConfigureOptions = {}) => {
      checkOptions('configure()', about)
      const lines = linesFrom(text)
      return queue.run(() => configure(connection, lines, about))
    },
    confirm: async (about: ConfirmOptions = {}) => {
      checkOptions('confirm()', about)
      return queue.run(() => confirm(connection, about))
    },
    save: async (about: ChangeOptions = {}) => {
      checkOptions('save()', about)
      return queue.run(() => save(connection, about))
    },
    backup: async (about: BackupOptions = {}) => {
      checkOptions('backup()', about)
      return queue.run(() => backup(connection, about))
    },
    detect: () => queue.run(() => connection.detect()),
    diff: async (wanted: string | readonly string[]) =>
      queue.run(() => difference(connection, [wanted].flat().join('\n'))).then(asDifference),
    open,
    close,
    on,
    record: (file: string) => connection.record(file),
    rules: connection.rules,
    [Symbol.asyncDispose]: close,
  }
  // A function has a name of its own, which cannot be assigned
  Object.defineProperty(call, 'name', { value: connection.name })
  Object.defineProperty(call, 'mode', { get: () => connection.mode, enumerable: true })
  Object.defineProperty(call, 'reached', { get: () => connection.reached, enumerable: true })
  const made = Object.assign(call, parts) as typeof call & typeof parts & Pick<Device, 'mode' | 'reached'>
  return withCopier(guardable(made, connection), (...about) => queue.run(() => copier(...about)))
}
