import { types } from 'node:util'
import { Dealer, type Identity, type Observer, type Context as SocketContext } from 'czmq'
import { Cancelled, ServiceNotAvailable } from '../common/errors.ts'
import { limited } from '../common/waiting.ts'
import { nameArguments } from '../interface/binding.ts'
import { currentOrNone } from '../interface/call-context.ts'
import { AUTH } from '../interface/call-extensions.ts'
import { type Introspection, parametersOf } from '../interface/introspection.ts'
import type { Arguments } from '../interface/invoke.ts'
import type { Argument } from '../interface/signature.ts'
import { checkedJson } from '../protocol/decoder.ts'
import { errorFromJson, isReceived } from '../protocol/error-codec.ts'
import { type Header, parseHeader, splitAddress } from '../protocol/messages.ts'
import { connectionClosed, unavailable } from '../session/pending-calls.ts'
import type { Callee, CallOptions, Route, Sent } from '../session/route.ts'
import { isIpv6, secureClient } from '../transport/curve.ts'
import { ListenerSearch } from '../transport/listener-search.ts'
import { isResolved } from '../transport/network-scope.ts'
import type { Outbox } from './outbox.ts'

/** The options of a {@link ZeroJson10Route}. */
export interface ZeroJson10Options {
  endpoint: string
  interface: string
  key: string | undefined
  certificate: Identity | undefined
  context: SocketContext | undefined
  spin: number | undefined
  outbox: Outbox
  /** Returns the token for calls that have none of their own. */
  token: () => string | undefined
}

/** Call options with a deadline. The timeout starts when the call is made, and includes all waiting. */
interface Timed extends CallOptions {
  readonly timeout: number
  /** The deadline, from `performance.now()`. */
  readonly end: number
}

function timed(options: CallOptions): Timed {
  const { timeout = 5000, trace = currentOrNone()?.trace } = options
  return { ...options, trace, timeout, end: performance.now() + timeout }
}

const left = ({ end }: Timed): number => Math.max(0, Math.ceil(end - performance.now()))

/**
 * A route to a ZeroJSON 1.0 service. Its replies have no call id, so only one call is in flight at a time. A
 * socket whose reply timed out is not reused.
 */
export class ZeroJson10Route implements Route {
  readonly #options: ZeroJson10Options
  #dealer: Dealer | null = null
  /** Finds out why a socket that has had no reply yet cannot connect. */
  #search: ListenerSearch | null = null
  #observer: Observer | null = null
  #last: Promise<unknown> = Promise.resolve()
  #session: string | undefined
  #names: Promise<Record<string, Argument[]>> | null = null
  #closed = false

  constructor(options: ZeroJson10Options) {
    this.#options = options
  }

  get label(): string {
    return `${this.#options.interface} at ${this.#options.endpoint}`
  }

  get callee(): Callee {
    return { interface: this.#options.interface, address: this.#options.endpoint }
  }

  call(method: string, args: Arguments, options: CallOptions): Sent {
    return { result: this.#named(method, args, timed(options)), pipe: null }
  }

  /**
   * Makes a call with named arguments, as ZeroJSON 1.0 requires. The names are from the service's
   * `introspect`.
   */
  async #named(method: string, args: Arguments, options: Timed): Promise<unknown> {
    if (!Array.isArray(args)) return this.#queued(method, args, undefined, options)
    const attachment = args.find((each) => types.isUint8Array(each))
    const values = args.filter((each) => each !== attachment)
    if (values.length === 0) return this.#queued(method, {}, attachment, options)
    // Other calls may share this request, so it ignores the signal
    const asked = this.#argumentNames({ ...options, signal: undefined })
    const names = (await limited(asked, left(options), options.signal))[method] ?? []
    if (values.length > names.length && !names.at(-1)?.rest)
      throw new TypeError(`Method '${method}' takes at most ${names.length} arguments`)
    const named = nameArguments({ name: method, args: names }, values, {})
    return this.#queued(method, named, attachment, options)
  }

  #argumentNames(options: Timed): Promise<Record<string, Argument[]>> {
    this.#names ??= this.#introspect(options).then(({ methods }) =>
      Object.fromEntries(
        Object.entries(methods).map(([name, each]) => [
          name,
          parametersOf(each).filter((one) => one.name !== each.attachments.incoming),
        ]),
      ),
    )
    this.#names.catch(() => {
      this.#names = null
    })
    return this.#names
  }

  #queued(
    method: string,
    args: unknown,
    attachment: Uint8Array | undefined,
    options: Timed,
  ): Promise<unknown> {
    const before = this.#last
    const result = limited(before, left(options), options.signal).then(() =>
      this.#exchange(method, args, attachment, options),
    )
    // Also wait for `before`, so that later calls cannot overtake it if this call gives up early
    this.#last = Promise.allSettled([before, result]).then(() => undefined)
    return result
  }

  async #exchange(
    method: string,
    args: unknown,
    attachment: Uint8Array | undefined,
    options: Timed,
  ): Promise<unknown> {
    const { timeout, signal } = options
    const wait = (): object => ({ timeout: Number.isFinite(timeout) ? left(options) : -1, signal })
    const dealer = this.#dealer ?? (await this.#connect(options))
    try {
      await dealer.send(
        [
          '',
          'CALL',
          JSON.stringify(this.#request(method, args, options)),
          ...(attachment ? [attachment] : []),
        ],
        wait(),
      )
      return this.#result(await dealer.receive(wait()))
    } catch (error) {
      // The socket fails with EAGAIN or an abort only if no reply has arrived
      if ((error as { code?: unknown }).code !== 'EAGAIN' && !signal?.aborted) throw error
      throw this.#givenUp(error, options)
    } finally {
      this.#stopSearching()
    }
  }

  /** Disconnects, and returns the error for a call that has timed out or was cancelled. */
  #givenUp(cause: unknown, { timeout, signal }: Timed): Error {
    const reason = this.#search?.reason
    this.#disconnect()
    if (signal?.aborted) return new Cancelled('The call was cancelled', { cause: signal.reason })
    const text = `There was no reply within ${timeout} ms`
    return reason ? unavailable(text, reason) : new ServiceNotAvailable(text, { cause })
  }

  #request(method: string, args: unknown, { token = this.#options.token(), trace }: Timed): Header {
    const header: Header = { interface: this.#options.interface, method, args }
    if (this.#session !== undefined) header.session_id = this.#session
    if ((token ?? trace) !== undefined) header.extensions = { [AUTH]: token, ...trace }
    return { ...header, version: '1.0' }
  }

  #result(frames: Buffer[]): unknown {
    const [command, json, attachment] = splitAddress(frames)?.body ?? []
    if (String(command) !== 'OK') throw new ServiceNotAvailable('The service has failed')
    const header = parseHeader(json)
    if (typeof header.session_id === 'string') this.#session = header.session_id
    if (header.code !== 0) throw errorFromJson(header, (data) => data)
    const result = checkedJson(header.result)
    if (attachment === undefined) return result
    return result === null ? attachment : { result, attachment }
  }

  async #connect(options: Timed): Promise<Dealer> {
    const { endpoint } = this.#options
    if (isResolved(endpoint, 'process') || this.#closed) return this.#open(endpoint)
    const target = await limited(this.#find(), left(options), options.signal).catch((error: unknown) => {
      throw this.#givenUp(error, options)
    })
    this.#stopSearching()
    return this.#open(target ?? endpoint)
  }

  #find(): Promise<string | null> {
    this.#search = new ListenerSearch(this.#options.endpoint)
    return this.#search.find()
  }

  #stopSearching(): void {
    this.#observer?.close()
    this.#observer = null
    this.#search?.stop()
    this.#search = null
  }

  #open(endpoint: string): Dealer {
    if (this.#closed) throw connectionClosed()
    const { key, certificate, context, spin } = this.#options
    const dealer = new Dealer({ context, spin, linger: 0, ...(isIpv6(endpoint) && { ipv6: true }) })
    secureClient(dealer, key, certificate)
    if (!endpoint.startsWith('inproc:')) this.#explainFailures(dealer.events)
    dealer.connect(endpoint)
    this.#dealer = dealer
    return dealer
  }

  /** Probes the endpoint when connecting fails, because libzmq does not report the reason. */
  #explainFailures(observer: Observer): void {
    this.#observer = observer
    observer.on('connect:retry', () => {
      if (!this.#search && this.#observer === observer) void this.#find()
    })
  }

  #disconnect(): void {
    this.#stopSearching()
    this.#dealer?.close()
    this.#dealer = null
  }

  batch(): Promise<unknown> {
    return Promise.reject(new TypeError('ZeroJSON 1.0 has no batches'))
  }

  cast(method: string, args: Arguments, options: CallOptions): Promise<unknown> {
    // An error in a reply shows that the call has arrived
    const delivery = this.call(method, args, options).result.catch((error: unknown) => {
      if (!isReceived(error)) throw error
    })
    return this.#options.outbox.addCast(delivery)
  }

  async ping(options: CallOptions): Promise<number> {
    const start = performance.now()
    await this.introspect(options)
    return performance.now() - start
  }

  introspect(options: CallOptions): Promise<Introspection> {
    return this.#introspect(timed(options))
  }

  #introspect(options: Timed): Promise<Introspection> {
    return this.#queued('introspect', {}, undefined, options) as Promise<Introspection>
  }

  release(): void {
    this.close()
  }

  close(): void {
    this.#closed = true
    this.#disconnect()
  }
}
