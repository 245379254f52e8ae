import { isForEver } from '../common/timer.ts'
import { currentOrNone } from '../interface/call-context.ts'
import { packAlong } from '../interface/call-extensions.ts'
import type { Store } from '../interface/session-store.ts'
import { Encoder } from '../protocol/encoder.ts'
import { type Frame, type Header, pack, packText, quoted } from '../protocol/messages.ts'
import { jsonOf } from '../protocol/small-json.ts'
import type { Batch, Call, Target } from './outgoing-call.ts'
import type { PendingCalls } from './pending-calls.ts'
import type { ReferenceTable } from './references/reference-table.ts'

/** The number of calls after which the peer is informed which responses have arrived. */
const ACKNOWLEDGE = 64

/** The parts of a link that a {@link CallWriter} uses. */
interface CallWriterOptions {
  table: ReferenceTable
  calls: PendingCalls
  store: Store
  /** Returns the token for calls that have none of their own. */
  token: ((target: Target) => string | undefined) | undefined
}

/** Encodes outgoing calls as messages. */
export class CallWriter {
  readonly #options: CallWriterOptions

  constructor(options: CallWriterOptions) {
    this.#options = options
  }

  /**
   * Encodes a CALL, or a CAST if there is no id. Concatenating the header takes 0.5 µs; `JSON.stringify`
   * would take 1 µs.
   */
  call(call: Call, id: number | undefined): Frame[] {
    const encoder = new Encoder(this.#options.table)
    const along = this.#along(call, encoder)
    const args = jsonOf(encoder.encode(call.args))
    const first = id === undefined ? '' : `"id":${id},`
    const rest = along === undefined ? '' : `"extensions":${JSON.stringify(along)},`
    const last = field('within', this.#within(call)) + field('ack', this.#ackWith(id))
    const text = `{${first}${textOf(call.target)},"method":${quoted(call.method)}${field('ttl', ttlOf(call))},${rest}"args":${args}${last}}`
    return packText(id === undefined ? 'CAST' : 'CALL', text, encoder.frames)
  }

  batch(call: Call, id: number, { calls, stop }: Batch): Frame[] {
    const encoder = new Encoder(this.#options.table)
    const encoded = calls.map(({ method, args }) => ({ method, args: encoder.encode(args) }))
    const along = { ttl: ttlOf(call), extensions: this.#along(call, encoder), ack: this.#ackWith(id) }
    const header = { id, ...call.target, ...along, within: this.#within(call), stop, oneway: call.oneway }
    // Copy the attachments of a one-way call. It may wait for a connection, and its caller does not learn
    // when it was sent
    const attachments = call.oneway ? encoder.frames.map((each) => Buffer.from(each)) : encoder.frames
    return pack('BATCH', { ...header, calls: encoded }, attachments)
  }

  #along(call: Call, encoder: Encoder): Header | undefined {
    const token = call.token ?? this.#options.token?.(call.target)
    return packAlong(call, token, (value) => encoder.encode(value))
  }

  /**
   * Returns the id of the peer's call during which its function or object is called. Several calls may have
   * passed the same reference.
   */
  #within({ target }: Call): number | undefined {
    return 'object' in target ? currentOrNone()?.idIn(this.#options.store) : undefined
  }

  #ackWith(id: number | undefined): number | undefined {
    return id !== undefined && id % ACKNOWLEDGE === 0 ? this.#options.calls.settledBefore(id) : undefined
  }
}

const field = (name: string, value: number | undefined): string =>
  value === undefined ? '' : `,"${name}":${value}`

/** Returns a call's time to live in whole milliseconds, or undefined if it has no limit. */
function ttlOf({ timeout, isCast }: Call): number | undefined {
  return isCast || isForEver(timeout) ? undefined : Math.max(0, Math.ceil(timeout))
}

function textOf(target: Target): string {
  if ('interface' in target) return `"interface":${quoted(target.interface)}`
  return 'object' in target ? `"object":${target.object}` : `"on":${target.on}`
}

/** Marks a call's message as repeated, because it may have arrived before. */
export function markAgain([delimiter, command, json, ...attachments]: Frame[]): Frame[] {
  return [delimiter ?? '', command ?? '', `${String(json).slice(0, -1)},"again":true}`, ...attachments]
}
