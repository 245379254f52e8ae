import { text } from '../common/arguments.ts'
import { invalidValue } from '../common/errors.ts'
import type { ActorFrame, ActorPipe, Outgoing } from '../handles/actor-pipe.ts'
import { signalFrame } from '../raw/io/signal-frame.ts'

/** A command of one of CZMQ's actors. */
export interface Command<Actor> {
  /** The minimum and maximum number of arguments. */
  readonly min: number
  readonly max: number
  /** Validates the arguments and runs the command. */
  readonly run: (self: Actor, ...args: string[]) => unknown
  /** The kind of reply, as in CZMQ: `'signal'` sends signal 0; `'result'` sends `[command, result]`. */
  readonly reply?: 'signal' | 'result'
}

/** The commands of an actor class, by their names in CZMQ. */
export type CommandTable<Actor> = Readonly<Record<string, Command<Actor>>>

/** The functions with which an actor class overrides the default behaviour of its pipe. */
export interface CommandHooks {
  /**
   * Handles a message that is not a known command. Without this hook, the call that sent the message throws.
   */
  readonly onUnknown?: (name: string) => void
  /** Queues a reply after the actor's other messages. */
  readonly reply?: (frames: readonly string[]) => void
  readonly receive?: ActorPipe['receive']
  readonly flush?: () => void
}

/**
 * The pipe of a proxy, a gossip node or a monitor. These classes do not use CZMQ's actors, so a command runs
 * in the call that sends it, and that call throws if the command fails.
 */
export class CommandPipe<Actor> implements ActorPipe {
  /** Whether the program uses the handle like a CZMQ actor, and so expects CZMQ's message format. */
  isUsedAsActor = false
  readonly #self: Actor
  readonly #commands: CommandTable<Actor>
  readonly #hooks: CommandHooks
  /** The frames of a command that is not complete yet. */
  readonly #frames: string[] = []
  #unreadSignals = 0

  constructor(self: Actor, commands: CommandTable<Actor>, hooks: CommandHooks = {}) {
    this.#self = self
    this.#commands = commands
    this.#hooks = hooks
  }

  /** Runs a command. Returns its reply, or null if the command has no reply or replies with a signal. */
  run(name: string, args: readonly string[]): readonly string[] | null {
    const command = this.#find(name)
    if (!command) throw invalidValue('command', `must be one of ${Object.keys(this.#commands).join(', ')}`)
    if (args.length < command.min || args.length > command.max)
      throw invalidValue(
        'args',
        `must contain ${describeRange(command)} strings for ${name}, but there are ${args.length}`,
      )
    const result = command.run(this.#self, ...args)
    this.isUsedAsActor = true
    return command.reply === 'result' ? [name, String(result)] : null
  }

  #find(name: string): Command<Actor> | undefined {
    return Object.hasOwn(this.#commands, name) ? this.#commands[name] : undefined
  }

  send({ frames, hasMore }: Outgoing): void {
    for (const each of frames()) this.#frames.push(Buffer.from(each).toString())
    if (hasMore) return
    const [name, ...args] = this.#frames.splice(0)
    if (name === undefined) return
    const command = this.#find(name)
    if (!command && this.#hooks.onUnknown) {
      this.#hooks.onUnknown(name)
      return
    }
    const reply = this.run(
      name,
      args.map((each, index) => text(`args[${index}]`, each)),
    )
    if (reply) this.#hooks.reply?.(reply)
    if (command?.reply === 'signal') this.#unreadSignals++
  }

  receive(flags: number): ActorFrame | null | undefined {
    if (this.#unreadSignals === 0) return this.#hooks.receive?.(flags)
    this.#unreadSignals--
    return { data: Buffer.from(signalFrame(0)), hasMore: false }
  }

  flush(): void {
    this.#hooks.flush?.()
  }
}

function describeRange({ min, max }: { min: number; max: number }): string {
  if (min === max) return String(min)
  return max === Number.POSITIVE_INFINITY ? `${min} or more` : `${min} to ${max}`
}
