import { BadRequest } from '../common/errors.ts'
import { isThenable } from '../common/thenable.ts'
import { errorToJson, type Stacks, textOf } from '../protocol/error-codec.ts'
import type { Header } from '../protocol/messages.ts'
import type { Task, Traits } from './incoming-call.ts'
import { canTravel } from './references/by-reference.ts'
import { keepScope } from './references/reference-table.ts'

/** How a call of a batch has ended. */
type Entry = { value: unknown } | { failure: object }

/** What a batch needs of who makes single calls. */
export interface Maker {
  readonly host: { readonly stacks: Stacks; traits(interfaceName: string, method: string): Traits }
  /** Makes a call; answers its result, or a promise of it. */
  make(task: Task): unknown
  /** Makes a call without an answer. */
  cast(header: Header, attachments: Buffer[]): void
  /** A call was not made, if nobody has read its arguments. */
  notMade(task: Task, error: unknown): void
  /** Calls are not made: what has come with them by reference is not used. */
  decline(calls: unknown): void
}

/** Makes the calls of one message in their order; answers how each has ended, or a promise of that. */
export function makeBatch(task: Task, maker: Maker): Entry[] | Promise<Entry[]> {
  const { calls, stop } = task.header
  if (!Array.isArray(calls)) throw new BadRequest('A batch needs calls')
  const entries: Entry[] = []
  for (let index = 0; index < calls.length; index++) {
    const entry = makeEntry(task, calls[index], maker)
    if (entry instanceof Promise) return makeRest(task, entries, entry, maker)
    entries.push(entry)
    if ('failure' in entry && stop !== false) break
  }
  maker.decline(calls.slice(entries.length))
  return entries
}

/** A batch of which a call has not answered at once. */
async function makeRest(task: Task, entries: Entry[], first: Promise<Entry>, maker: Maker): Promise<Entry[]> {
  const calls = task.header.calls as unknown[]
  let entry = await first
  for (;;) {
    entries.push(entry)
    if (entries.length === calls.length) return entries
    if ('failure' in entry && task.header.stop !== false) {
      maker.decline(calls.slice(entries.length))
      return entries
    }
    entry = await makeEntry(task, calls[entries.length], maker)
  }
}

function makeEntry(
  { header, attachments, context }: Task,
  each: unknown,
  maker: Maker,
): Entry | Promise<Entry> {
  const { interface: name = header.interface, object = header.object } = (each ?? {}) as Header
  const { on = header.on, method, args } = (each ?? {}) as Header
  const { within, extensions } = header
  const own = { interface: name, object, on, method, args, within, extensions }
  const task: Task = { header: own, attachments, context, isRead: false }
  const failed = (error: unknown): Entry => {
    maker.notMade(task, error)
    // It is encoded with the whole answer
    return { failure: errorToJson(error, maker.host.stacks, orText) }
  }
  const succeeded = (value: unknown): Entry => {
    keepScope(value, context.scope)
    return { value }
  }
  try {
    context.checkWanted()
    if (maker.host.traits(String(name), String(method)).oneway) {
      maker.cast(own, attachments)
      return { value: undefined }
    }
    const result = maker.make(task)
    return isThenable(result) ? Promise.resolve(result).then(succeeded, failed) : succeeded(result)
  } catch (error) {
    return failed(error)
  }
}

/** What an error of a batch has with it must not keep the other answers from their caller. */
const orText = (data: unknown): unknown => (canTravel(data) ? data : textOf(data))
