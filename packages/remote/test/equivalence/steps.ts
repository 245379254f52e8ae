import { Readable } from 'node:stream'
import { assign, batchSettled, isProxy, oneway, type Remote } from '../../src/index.ts'
import type { Store } from './store.ts'

/** The state of a program. In a remote run, its stores are proxies, and all their results are promises. */
export interface Client {
  readonly store: Store
  /** The awaited result of `store.self()`, and the reply of that call. */
  readonly kept: Store
  readonly reply: Store
  readonly listener: (value: unknown) => void
  /** A stream that the program reads itself. */
  readonly output: Readable
}

type Step = (client: Client, value: unknown) => unknown

/** Resolves to what a function returns, or to the message of its error. */
export async function observe(body: () => unknown): Promise<unknown> {
  try {
    return { value: await body() }
  } catch (error) {
    return { error: (error as Error).message }
  }
}

/**
 * The steps that start in order even if they are not awaited. In a local run, `list` copies its result,
 * because a remote call also returns a copy.
 */
export const ORDERED_STEPS: Readonly<Record<string, Step>> = {
  add: ({ store }, value) => store.add(value),
  list: ({ store }) => (isProxy(store) ? store.list() : structuredClone(store.list())),
  pop: ({ store }) => store.pop(),
  fail: ({ store }) => store.fail(),
  set: ({ store }, label) =>
    isProxy(store)
      ? assign<Store, 'label'>(store as unknown as Remote<Store>, 'label', label)
      : void Object.assign(store, { label }),
  oneway: ({ store }, value) => void (isProxy(store) ? oneway(store) : store).add(value),
  chain: ({ store }, value) => store.self().add(value),
  longChain: ({ store }, value) => store.self().self().self().add(value),
  brokenChain: ({ store }, value) => store.self().fail().self().add(value),
  callOnObject: ({ kept }, value) => kept.add(value),
  callOnReply: ({ reply }, value) => reply.add(value),
  identity: ({ store, kept }) => store.isSelf(kept),
  listen: ({ store, listener }) => store.listen(listener),
  unlisten: ({ store, listener }) => store.unlisten(listener),
  async batch({ store }, value) {
    const names = ['list', 'add', 'list', 'fail', 'pop'] as const
    if (!isProxy(store))
      return Promise.all(names.map((name) => observe(() => structuredClone(store[name](value)))))
    const outcomes = await batchSettled(store, (each) =>
      names.map((name) => (name === 'add' ? each.add(value) : each[name]())),
    )
    return outcomes.map((each) =>
      each.status === 'fulfilled' ? { value: each.value } : { error: (each.reason as Error).message },
    )
  },
}

/** All steps. A step that is not in `ORDERED_STEPS` never runs concurrently with another step. */
export const STEPS: Readonly<Record<string, Step>> = {
  ...ORDERED_STEPS,
  get: ({ store }) => store.label,
  chainedAttribute: ({ store }) => store.self().self().size,
  brokenAttribute: ({ store }) => store.fail().size,
  fieldOfValue: ({ store }) => store.list().length,
  callback: ({ store }, value) => store.addResult(async (each) => [each, await store.pop()], value),
  failingCallback: ({ store }, value) => store.addResult(() => store.fail(), value),
  returnStream: ({ store, output }) => store.ignoreResult(() => output),
  upload: ({ store }, value) => store.addAll(Readable.from([[value], [value]])),
  async read({ store }) {
    const items: unknown[] = []
    const end = await observe(async () => {
      for await (const each of store.readAndFail()) items.push(each)
    })
    return [items, end]
  },
  async leave({ store }, value) {
    const cleanup = Promise.withResolvers<void>()
    for await (const _ of store.repeat(value, cleanup.resolve)) break
    await cleanup.promise
  },
}
