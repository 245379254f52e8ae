import { BadRequest } from '../common/errors.ts'
import { isThenable } from '../common/thenable.ts'
import { errorToJson, type Stacks, textOf } from '../protocol/error-codec.ts'
import type { Header } from '../protocol/messages.ts'
import type { Task, Traits } from './incoming-call.ts'
import { canTravel } from './references/by-reference.ts'
import { keepScope } from './references/reference-table.ts'

/** The outcome of one call in a batch. */
type Entry = { value: unknown } | { failure: object }

/** Executes the single calls of a batch. */
export interface Maker {
  readonly host: { readonly stacks: Stacks; traits(interfaceName: string, method: string): Traits }
  /** Executes a call, and returns its result or a promise of it. */
  make(task: Task): unknown
  /** Executes a one-way call. */
  cast(header: Header, attachments: Buffer[]): void
  /** Cleans up after a failed call. If its arguments were never read, it counts as not executed. */
  notMade(task: Task, error: unknown): void
  /** Releases the references in the arguments of skipped calls. */
  decline(calls: unknown): void
}

/** Executes the calls of a batch in order. Returns their outcomes, or a promise of them. */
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

/** Continues a batch after one of its calls has returned a promise. */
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
    // The error's data is encoded later, with the whole reply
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

/** Converts error data that cannot be sent to a string, so that it does not make the whole reply fail. */
const orText = (data: unknown): unknown => (canTravel(data) ? data : textOf(data))
