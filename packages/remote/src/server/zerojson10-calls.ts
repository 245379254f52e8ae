import { BadRequest, MethodNotFound, RemoteError } from '../common/errors.ts'
import { isBytes } from '../common/realms.ts'
import { CallContext, type Caller, runAs } from '../interface/call-context.ts'
import { AUTH } from '../interface/call-extensions.ts'
import type { Draining } from '../interface/draining.ts'
import { membersOf } from '../interface/expose.ts'
import type { Arguments } from '../interface/invoke.ts'
import type { Member } from '../interface/members.ts'
import { newStore, type Store } from '../interface/session-store.ts'
import { traceIn } from '../interface/trace-context.ts'
import { traceServing } from '../interface/tracing.ts'
import { checkedJson } from '../protocol/decoder.ts'
import { errorToJson } from '../protocol/error-codec.ts'
import { type Frame, type Request10, reply10, request10 } from '../protocol/messages.ts'
import { Sealed } from '../protocol/sealed.ts'
import { checkSize, checkValues } from '../transport/fragmentation.ts'
import type { Session10, SessionTable10 } from './client-sessions.ts'
import type { Provided } from './provided.ts'
import type { Provider } from './provider.ts'

const NOTHING = Buffer.alloc(0)

/** Serves ZeroJSON 1.0 requests, with exactly the replies that PyCOM sends. */
export class ZeroJson10Calls {
  readonly #provider: Provider
  readonly #sessions: SessionTable10
  readonly #draining: Draining
  readonly #largest: number
  readonly #mostValues: number

  /** @param limits - The daemon's shutdown state, and the size limits in bytes; -1 means no limit. */
  constructor(
    provider: Provider,
    sessions: SessionTable10,
    { draining, largest, mostValues }: { draining: Draining; largest: number; mostValues: number },
  ) {
    this.#mostValues = mostValues
    this.#largest = largest
    this.#provider = provider
    this.#sessions = sessions
    this.#draining = draining
  }

  /** Resolves to the reply for a request, without its return address. Never rejects. */
  async answer(body: readonly Buffer[], key: string | null, correlationId: string): Promise<Frame[]> {
    try {
      checkValues(body[1] ?? NOTHING, this.#mostValues)
      return await this.#answer(request10(body), key, correlationId)
    } catch (error) {
      return reply10(failure(error))
    }
  }

  async #answer(request: Request10, key: string | null, correlationId: string): Promise<Frame[]> {
    if (request.attachment) checkSize(request.attachment, this.#largest)
    const provided = this.#provider.get(request.interface)
    if (!provided) throw this.#provider.unsupported(request.interface)
    const token = request.extensions?.[AUTH]
    const caller = { key, token: typeof token === 'string' ? token : null, address: null }
    const session = this.#session(request, provided, caller)
    const member = provided.members.get(request.method)
    const store = session?.store ?? newStore()
    const context = new CallContext({
      caller,
      store,
      draining: this.#draining,
      correlationId,
      trace: traceIn(request.extensions ?? {}),
    })
    const value = await this.#invoke(request, member, context, store)
    const { result, attachment } = split(value, member)
    const header = { code: 0, result: result ?? null, ...(session && { session_id: session.id }) }
    return reply10(header, attachment)
  }

  #session({ sessionId }: Request10, { mode }: Provided, caller: Caller): Session10 | undefined {
    if (sessionId !== undefined) return this.#sessions.find(sessionId, caller)
    return mode === 'session' ? this.#sessions.create(caller) : undefined
  }

  async #invoke(
    request: Request10,
    member: Member | undefined,
    context: CallContext,
    store: Store,
  ): Promise<unknown> {
    const { interface: name, method } = request
    if (method.startsWith('.') || method.startsWith('=')) throw notFound(method, name)
    const invocation = { interface: name, method, args: argumentsOf(request, member), context }
    const invoke = (): unknown => this.#provider.invoke(invocation, store.instances)
    const run = (): unknown => traceServing(invocation, () => this.#provider.around(invocation, invoke))
    try {
      return await runAs(context, run)
    } finally {
      // Results by reference are refused, so nothing outlives the call
      context.end()
    }
  }
}

function notFound(method: string, name: string): MethodNotFound {
  return new MethodNotFound(`Method '${method}' not found in interface ${name}`)
}

/** Returns the arguments, including the attachment under the name that the method declares for it. */
function argumentsOf({ args: json, attachment }: Request10, member: Member | undefined): Arguments {
  const args = checkedJson(json)
  if (member?.raw) return (args ?? null) as Arguments
  const incoming = member?.attachments[0]
  const plain =
    typeof args === 'object' && args !== null
      ? (args as Arguments)
      : args === undefined || args === null
        ? {}
        : [args]
  if (attachment === undefined || !incoming) return plain
  if (Array.isArray(plain)) throw new BadRequest('Arguments must have names when there is an attachment')
  return { ...plain, [incoming]: attachment }
}

/** Splits a result into its JSON part and its attachment. */
function split(value: unknown, member: Member | undefined): { result: unknown; attachment?: Uint8Array } {
  if (value instanceof Sealed) return split(value.open(), member)
  if (isBytes(value)) return { result: null, attachment: value }
  const outgoing = member?.attachments[1]
  if (!outgoing || typeof value !== 'object' || value === null) return { result: plain(value) }
  const { [outgoing]: attachment, ...result } = value as Record<string, unknown>
  return isBytes(attachment) ? { result: plain(result), attachment } : { result: plain(value) }
}

/** Throws for a value that can be sent only by reference. */
function plain(value: unknown): unknown {
  if (typeof value === 'function' || isByReference(value))
    throw new BadRequest('This result needs ZeroJSON 2.0')
  return value
}

function isByReference(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false
  const isStream = Symbol.asyncIterator in value || (Symbol.iterator in value && 'next' in value)
  return isStream || membersOf(value) !== null
}

/** Returns the reply header for an error. Only a `RemoteError` reveals its message to the caller. */
function failure(error: unknown): object {
  if (!isMeant(error)) return { code: 1, error: 'Unknown error during request' }
  const { code, error: text } = errorToJson(error, false, () => undefined)
  return { code, error: text.replace(/; (did you mean|if it is optional,) .*$/s, '') }
}

/** Whether a thrown value is a `RemoteError`. `instanceof` throws for a revoked proxy. */
function isMeant(error: unknown): boolean {
  try {
    return error instanceof RemoteError
  } catch {
    return false
  }
}
