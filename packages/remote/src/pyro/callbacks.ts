import type { TlsOptions } from 'node:tls'
import { ConfigurationError, ServiceNotAvailable, ServiceNotFound } from '../common/errors.ts'
import { CallContext, newStore, release, runAs, type Store } from '../interface/call-context.ts'
import { iteratorOf } from '../session/stream-sources.ts'
import type { Connection } from './calling/connection.ts'
import { isRemote } from './calling/dial.ts'
import { asPyroProxy } from './calling/route.ts'
import { UNKNOWN_OBJECT } from './errors.ts'
import type { Access } from './serving/dispatcher.ts'
import { type Admission, type Caller, Listener } from './serving/listener.ts'
import { type ReferenceIndex, References } from './serving/references.ts'
import { referenceTarget, type Target } from './serving/target.ts'
import { advertised, bareHost, isWildcard } from './uri.ts'
import type { Importer } from './values/builder.ts'
import type { PyroObject } from './values/python.ts'

/** Where Python reaches the objects and functions that were passed to it. */
export interface PyroCallbackOptions {
  /** The address to listen on. Default: 127.0.0.1. It must be set if the daemon is on another machine. */
  host?: string
  /** Default: a free one. */
  port?: number
  /** `host` or `host:port` for the URIs of callbacks, if Python reaches this machine by another address. */
  advertise?: string
  /** Options of `tls.createServer`. They are needed if Python has `PYRO_SSL` set. */
  tls?: TlsOptions
}

interface CallbacksOptions extends PyroCallbackOptions {
  readonly maxMessageSize: number
  readonly importerFor: (caller: Caller) => Importer
}

/** A Pyro daemon has 80 threads, but a client may give its callbacks to many daemons. */
const MOST_CONNECTIONS = 10_000

/** Serves what a client has passed to Python by reference. It listens from the first such argument on. */
export class Callbacks {
  readonly #options: CallbacksOptions
  readonly #index: ReferenceIndex<null> = new Map()
  readonly #references = new References(this.#index, null)
  #listener: Promise<Listener> | undefined
  #isClosed = false

  constructor(options: CallbacksOptions) {
    this.#options = options
  }

  original(id: string): object | undefined {
    return this.#index.get(id)?.value
  }

  async export(value: object, { socket }: Connection): Promise<PyroObject> {
    const { host: given, advertise } = this.#options
    if (this.#isClosed) throw new ServiceNotAvailable('The Pyro client is closed')
    if (given === undefined && advertise === undefined && isRemote(socket))
      throw new ConfigurationError(
        'The Pyro daemon is on another machine, and cannot reach callbacks at 127.0.0.1. Set callbacks.host',
      )
    const host = bareHost(given) ?? '127.0.0.1'
    const own = isWildcard(host) ? (socket.localAddress ?? '127.0.0.1') : host
    this.#listener ??= this.#listen(host)
    const { port } = await this.#listener
    return this.#references.export(value, advertised(advertise, { host: own, port }))
  }

  async #listen(host: string): Promise<Listener> {
    const { port = 0, tls, maxMessageSize } = this.#options
    const limits = { maxMessageSize, maxConnections: MOST_CONNECTIONS, timeout: Number.POSITIVE_INFINITY }
    try {
      return await Listener.start({
        ...limits,
        host,
        port,
        tls,
        admit: ({ object }, caller) => this.#admit(object, caller),
      })
    } catch (error) {
      this.#listener = undefined
      throw error
    }
  }

  #admit(id: string, caller: Caller): Admission {
    const value = this.original(id)
    if (!value) throw new ServiceNotFound(UNKNOWN_OBJECT)
    const location = advertised(this.#options.advertise, caller.used)
    const store = newStore()
    const open = async (): Promise<Access> => ({
      target: withContext(await referenceTarget(value), store),
      exporter: (each) => asPyroProxy(each) ?? this.#references.export(each, location),
      importer: this.#options.importerFor(caller),
      release: () => void release(store.resources),
    })
    return { open }
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await (await this.#listener?.catch(() => undefined))?.close(0)
    this.#references.clear()
  }
}

/** Gives the methods of a target `current()`. A connection is a session. */
function withContext(target: Target, store: Store): Target {
  const call: Target['call'] = async (made, options) => {
    const { annotations, correlationId, signal, annotated } = options
    const caller = { key: null, token: null, address: null }
    const context = new CallContext({
      caller,
      store,
      annotations,
      correlationId,
      deadline: Number.POSITIVE_INFINITY,
    })
    const abort = (): void => context.abort()
    signal?.addEventListener('abort', abort)
    try {
      const result = await runAs(context, () => target.call(made, options))
      const iterator = typeof result === 'object' && result !== null ? iteratorOf(result) : null
      if (!iterator) return result
      const later = context.derived()
      const next = (): unknown => runAs(later, () => iterator.next())
      const end = (): unknown => {
        later.abort()
        return iterator.return?.()
      }
      return { [Symbol.asyncIterator]: () => ({ next, return: end }) }
    } finally {
      signal?.removeEventListener('abort', abort)
      if (context.replyAnnotations) annotated?.(context.replyAnnotations)
      context.end()
    }
  }
  return {
    name: target.name,
    members: target.members,
    call: (made, options) =>
      made.member.oneway
        ? void Promise.resolve(call(made, options)).catch(() => undefined)
        : call(made, options),
  }
}
