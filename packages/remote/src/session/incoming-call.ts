import { BadRequest } from '../common/errors.ts'
import type { CallContext } from '../interface/call-context.ts'
import type { Draining } from '../interface/draining.ts'
import { membersOf } from '../interface/expose.ts'
import { describeMembers } from '../interface/introspection.ts'
import type { Invocation } from '../interface/invocation.ts'
import { type Arguments, findMember, invokeMember } from '../interface/invoke.ts'
import { Decoder } from '../protocol/decoder.ts'
import type { Stacks } from '../protocol/error-codec.ts'
import type { Header } from '../protocol/messages.ts'
import { passOn } from './references/forwarding.ts'
import type { ReferenceTable } from './references/reference-table.ts'

/** The side of a link that serves calls of interfaces. */
export interface Host {
  /** Executes a call of an interface. */
  invoke(invocation: Invocation): unknown
  /** Runs the hooks around a call; `next` executes the call. */
  around(invocation: Invocation, next: () => unknown): unknown
  /** Whether {@link around} does more than call `next`. */
  hasHooks(): boolean
  /**
   * Reports a call that was refused for overload after `waited` milliseconds. Hooks do not see such calls.
   */
  refused?: ((header: Header, error: Error, waited: number) => void) | undefined
  /** Returns whether a method is one-way, and whether it is idempotent. */
  traits(interfaceName: string, method: string): Traits
  readonly stacks: Stacks
  readonly maxInFlight: number
  /** The shutdown state. Once the shutdown has begun, new calls are refused. */
  readonly draining: Draining
}

/** A received call whose header has been parsed. */
export interface Task {
  readonly header: Header
  readonly attachments: Buffer[]
  readonly context: CallContext
  /** Whether its arguments have been decoded. */
  isRead: boolean
}

/** An incoming call whose arguments are decoded on first access, usually after the hooks have accepted it. */
export class IncomingCall implements Invocation {
  readonly interface: string | null
  readonly method: string
  readonly context: CallContext
  readonly wants: string | undefined
  readonly ahead: number | undefined
  readonly #task: Task
  readonly #table: ReferenceTable
  #args: Arguments | undefined

  constructor(task: Task, target: object | null, table: ReferenceTable) {
    const { header, context } = task
    this.interface = target === null ? String(header.interface) : null
    this.method = String(header.method ?? '')
    this.context = context
    this.wants = wantsIn(header)
    this.ahead = aheadIn(header)
    this.#task = task
    this.#table = table
  }

  get args(): Arguments {
    const { header, attachments, isRead } = this.#task
    if (!isRead) {
      this.#task.isRead = true
      const args = new Decoder(attachments, this.#table).decode(header.args ?? [])
      if (typeof args === 'object' && args !== null) this.#args = args as Arguments
    }
    if (this.#args === undefined) throw new BadRequest('args must be an array or an object')
    return this.#args
  }
}

/** The properties of a method that determine how its reply is handled. */
export interface Traits {
  oneway: boolean
  idempotent: boolean
}

function wantsIn({ extensions }: Header): string | undefined {
  const { wants } = (extensions ?? {}) as Header
  return typeof wants === 'string' ? wants : undefined
}

function aheadIn({ extensions }: Header): number | undefined {
  const { ahead } = (extensions ?? {}) as Header
  return Number.isInteger(ahead) && Number(ahead) >= 0 ? Number(ahead) : undefined
}

/** Calls a function, or a method of an object, that was sent by reference. */
export function invokeObject(target: object, { method, args, ahead }: Invocation): unknown {
  const passedOn = passOn(target, method, args, { ahead })
  if (passedOn) return passedOn
  if (typeof target === 'function')
    return Reflect.apply(target, undefined, Array.isArray(args) ? args : [args])
  const members = membersOf(target)
  if (!members) throw new BadRequest('The object has no remote methods')
  const { name = 'Object' } = (Object.getPrototypeOf(target) as object | null)?.constructor ?? {}
  const where = name === 'Object' ? 'the object' : name
  if (method === 'introspect') return describeMembers(where, members)
  return invokeMember(target, findMember(members, method, where), method, args)
}
