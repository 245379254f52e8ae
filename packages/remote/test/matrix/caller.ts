import { AsyncLocalStorage } from 'node:async_hooks'
import { type CallOptions, call } from '../../src/index.ts'
import { type Cell, MIDWAY, SIZE, TRACEPARENT } from './cell.ts'
import type { Client } from './ways.ts'

const store = new AsyncLocalStorage<Cell>()

/** Makes the call of a cell, and creates its arguments. A repeated call gets the same upload. */
export class Caller {
  readonly controller: AbortController = new AbortController()
  readonly #cell: Cell
  readonly #client: Client
  readonly #options: CallOptions
  #upload: AsyncIterable<unknown> | undefined

  constructor(cell: Cell, client: Client) {
    this.#cell = cell
    this.#client = client
    this.#options = {
      signal: this.controller.signal,
      timeout: cell.timeout,
      trace: { traceparent: TRACEPARENT },
      ...(!cell.way.gateway && { token: 'guest', annotations: { tenant: 'acme' } }),
      ...cell.ending.call,
    }
  }

  /** Makes the call, and records its outcome. */
  async run(): Promise<void> {
    const { payload, ending } = this.#cell
    const service = this.#client.bind(this.#options, payload.isOneway ? 'one-way' : 'two-way')
    const attempt = async (): Promise<unknown> => store.run(this.#cell, () => payload.call(service, this))
    try {
      const result = await (ending.repeats ? attempt().catch(attempt) : attempt())
      if (payload.isOneway) this.#cell.outcome = 'sent'
      else this.#cell.outcome = result === 'left' ? result : `ok ${String(result)}`
    } catch (error) {
      // The `type` of an error from the Pyro gateway is the class of its exception
      this.#cell.outcome = `${String(error)} (${(error as { type?: string }).type ?? 'local'})`
    }
  }

  /** An additional argument that the ending supplies, such as a value that cannot be sent. */
  get extra(): unknown {
    return this.#cell.ending.createExtra?.()
  }

  withOptions<T extends object>(object: T): T {
    return call(object, this.#options) as T
  }

  generator(): AsyncIterable<unknown> {
    this.#upload ??= this.#cell.generate('caller', (index) => {
      if (index === MIDWAY && this.#cell.ending.sourceThrows) throw new Error('The source has failed')
      this.#checkStore()
      return 'x'
    })
    return this.#upload
  }

  file(): AsyncIterable<unknown> {
    this.#upload ??= this.#cell.openFile('caller')
    return this.#upload
  }

  callback(): () => number {
    return this.#cell.track(() => {
      this.#checkStore()
      return SIZE
    })
  }

  /** Reads a result stream, and returns its size. */
  async read(stream: AsyncIterable<unknown>): Promise<number | 'left'> {
    const cell = this.#cell
    const { leaves } = cell.ending
    if (leaves !== 'at once') return cell.measure(stream, () => (leaves ? 'break' : cell.pause()))
    const iterator = stream[Symbol.asyncIterator]()
    cell.pinned.push(stream, iterator)
    await Promise.all([iterator.next(), iterator.return?.()])
    return 'left'
  }

  #checkStore(): void {
    const cell = this.#cell
    if (!cell.way.gateway) cell.expect(store.getStore() === cell, "the caller's code sees the wrong store")
  }
}
