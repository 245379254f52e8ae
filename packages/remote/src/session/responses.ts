import { Gone, type RemoteError } from '../common/errors.ts'
import type { CallContext } from '../interface/call-context.ts'
import { membersOf } from '../interface/expose.ts'
import { Encoder } from '../protocol/encoder.ts'
import { packFailure } from '../protocol/error-message.ts'
import type { Send } from '../protocol/messages.ts'
import { type Frame, type Header, packText, quoted } from '../protocol/messages.ts'
import { jsonOf } from '../protocol/small-json.ts'
import type { Host } from './incoming-call.ts'
import { isElsewhere } from './references/forwarding.ts'
import type { ReferenceTable } from './references/reference-table.ts'
import { ResponseCache } from './response-cache.ts'
import type { SendWindow } from './send-window.ts'

/** What {@link Responses} need of their connection. */
interface ResponsesOptions {
  host: Pick<Host, 'stacks'>
  send: Send
  table: ReferenceTable
  /** What the caller has not read. */
  window: SendWindow
}

const MOST_OBJECTS = 20_000

/** Sends the responses to the peer's calls, and keeps them until they have arrived. */
export class Responses {
  readonly #host: ResponsesOptions['host']
  readonly #send: Send
  readonly #table: ReferenceTable
  readonly #window: SendWindow
  readonly #replies = new ResponseCache()
  /** Objects that finished calls have answered: another call may refer to them before the caller has the answer. */
  readonly #objects = new Map<number, object>()

  constructor({ host, send, table, window }: ResponsesOptions) {
    this.#host = host
    this.#send = send
    this.#table = table
    this.#window = window
  }

  /** The object that a finished call has answered. */
  object(id: number): object | undefined {
    return this.#objects.get(id)
  }

  /** The caller has all answers up to `id`, except for some. */
  acknowledge(id: number, except: readonly unknown[]): void {
    const waiting = new Set(except)
    this.#replies.acknowledge(id, waiting)
    for (const each of this.#objects.keys()) if (each <= id && !waiting.has(each)) this.#objects.delete(each)
  }

  /** Whether a repeated call was made before, which is answered again then; what goes one way is answered while it runs. */
  again(id: number, isRunning: boolean): boolean {
    const reply = this.#replies.find(id)
    if (typeof reply === 'object') this.#sendInTurn(reply)
    else if (isRunning) return true
    else if (reply === undefined) return false
    else this.fail(id, new Gone('The call has already run, and its reply is no longer stored'))
    return true
  }

  /** Sends an answer that costs nothing to make, when the caller has read enough; false when too many wait for that. */
  #sendInTurn(reply: readonly Frame[]): boolean {
    if (this.#window.isFull) return this.#window.wait(() => this.#send([...reply]))
    this.#send([...reply])
    return true
  }

  /**
   * Answers a one-way call before it is made; false when too many answers wait for who does not read. The answer is kept, whatever may be
   * done twice: the caller may ask again while it runs.
   */
  accept(id: number): boolean {
    const answer = packText('OK', `{"id":${id},"code":0,"result":{"$":"undefined"}}`, [])
    if (!this.#sendInTurn(answer)) return false
    this.#replies.keep(id, answer)
    return true
  }

  /** Answers the result of a call; `keep` when it may not be made twice. */
  succeed(id: number, value: unknown, keep: boolean, context: CallContext): void {
    const encoder = new Encoder(this.#table)
    const afterwards = context.takeAfterwards()
    const make = (): Frame[] => {
      if (typeof value === 'object' && value !== null && hasMethods(value)) this.#remember(id, value)
      const extensions = packReply(context, (each) => encoder.encode(each))
      const more = extensions === undefined ? '' : `,"extensions":${JSON.stringify(extensions)}`
      const result = jsonOf(encoder.encode(value))
      return packText('OK', `{"id":${id},"code":0,"result":${result}${more}}`, encoder.frames)
    }
    let frames: Frame[]
    try {
      const { scope } = context
      frames = this.#table.lend(scope ? () => scope.runInAsyncScope(make) : make, () => {
        for (const each of afterwards) each()
      })
    } catch (error) {
      this.fail(id, error, keep, context)
      return
    }
    if (keep) this.#replies.keep(id, frames)
    this.#send(frames)
  }

  /** A caller that waits for an earlier call for long acknowledges nothing meanwhile. */
  #remember(id: number, value: object): void {
    this.#objects.set(id, value)
    if (this.#objects.size <= MOST_OBJECTS) return
    const [oldest] = this.#objects.keys()
    if (oldest !== undefined) this.#objects.delete(oldest)
  }

  /** Answers that a call is not made, without a stack or fields: an overloaded daemon sends this for most calls. */
  refuse(id: number, { code, message, type }: RemoteError): void {
    this.#send(
      packText('OK', `{"id":${id},"code":${code},"error":${quoted(message)},"type":${quoted(type)}}`, []),
    )
  }

  /** Answers why a call has failed; `keep` when it may not be made twice. */
  fail(id: number, error: unknown, keep: boolean = false, context: CallContext | null = null): void {
    const frames = packFailure('OK', { id }, error, {
      stacks: this.#host.stacks,
      references: this.#table,
      along: (encode) => ({ extensions: packReply(context, encode) }),
    })
    if (keep) this.#replies.keep(id, frames)
    this.#send(frames)
  }
}

/** What goes along with an answer, as it is sent. */
function packReply(context: CallContext | null, encode: (value: unknown) => unknown): Header | undefined {
  const annotations = context?.replyAnnotations
  return annotations && { annotations: encode(annotations) }
}

/** Whether methods of an object can be called from outside. */
export function hasMethods(value: object): boolean {
  return membersOf(value) !== null || isElsewhere(value)
}
