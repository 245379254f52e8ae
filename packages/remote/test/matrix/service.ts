import { AsyncLocalStorage } from 'node:async_hooks'
import { type Context, current, type Daemon, expose, type MethodOptions } from '../../src/index.ts'
import { LONG_TIMEOUTS } from '../helpers/fixtures.ts'
import { type Cell, MIDWAY, SIZE, sizeOf, TRACEPARENT } from './cell.ts'

export const INTERFACE = 'org.example.matrix'

type Stream = AsyncIterable<unknown>
type Streamed = Promise<Stream> & Stream

/** An object that the service returns by reference. */
export interface Handle {
  value(): Promise<number>
  put(upload: Stream): Promise<number>
  items(): Streamed
  open(): Promise<Handle> & Handle
}

/** The service, as its callers see it. */
export interface Service extends Handle {
  put(upload: Stream, extra?: unknown): Promise<number>
  quick(): Promise<number>
  wait(): Promise<void>
  block(): Promise<never>
  echo(bytes: Uint8Array): Promise<Uint8Array>
  putLater(upload: Stream): Promise<number>
  plainItems(): Streamed
  objects(): Streamed
  file(): Streamed
  fileLater(): Streamed
  wrappedFile(): Promise<{ body: Stream }>
  progress(upload: Stream): Streamed
  callBack(get: () => number): Promise<number>
  useObject(object: { get(): number }): Promise<number>
  openLater(): Promise<{ get(): Promise<number> }>
  relay<Result>(method: keyof Service, ...args: unknown[]): Promise<Result> & Stream
}

const store = new AsyncLocalStorage<Cell>()

/**
 * Provides the service of a cell. A hook puts the cell into an `AsyncLocalStorage` for calls to the
 * interface. Calls to returned objects must inherit that value without the hook.
 *
 * @param backend - Returns the service to which `relay` makes its nested calls.
 */
export function provideService(daemon: Daemon, cell: Cell, options: MethodOptions, backend?: Backend): void {
  daemon.use((invocation, next) => (invocation.interface === INTERFACE ? store.run(cell, next) : next()))
  const methods = createMethods(cell, backend)
  const optionsByMethod = Object.fromEntries(Object.keys(methods).map((name) => [name, options]))
  daemon.provide(INTERFACE, methods, { methods: optionsByMethod })
}

export interface Backend {
  readonly context: Context
  readonly address: string
}

/** Checks that a method sees the options of the caller's first call. */
function checkContext(cell: Cell): void {
  const { trace, caller, annotations, remaining } = current()
  cell.expect(store.getStore() === cell, 'the method sees the wrong store')
  cell.expect(trace?.traceparent === TRACEPARENT, 'the method sees the wrong trace')
  if (cell.way.gateway || cell.payload.isNested) return
  cell.expect(caller.token === 'guest', 'the method sees the wrong token')
  cell.expect(annotations.tenant === 'acme', 'the method sees the wrong annotations')
  if (!cell.ending.timesOut) cell.expect(remaining > Number(LONG_TIMEOUTS.timeout), 'the timeout is lost')
}

function createMethods(cell: Cell, backend: Backend | undefined): Record<keyof Service, unknown> {
  const start = (): void => {
    cell.startCount++
    cell.signals.push(current().signal)
    checkContext(cell)
  }
  const throwIfWanted = (): void => {
    if (cell.ending.methodThrows) throw new Error('The method has failed')
  }
  const pause = async (): Promise<void> => {
    throwIfWanted()
    await cell.pause()
    checkContext(cell)
  }
  const run = async <T>(body: () => Promise<T>): Promise<T> => {
    start()
    return body().finally(cell.use('the method'))
  }
  const later = <T>(getResult: () => T): Promise<T> => run(() => pause().then(getResult))
  const save = async (upload: Stream, onMidway: () => unknown): Promise<number> => {
    const size = Number(await cell.measure(upload, onMidway))
    cell.stored.push(size)
    return size
  }
  const generate = (createItem: () => unknown): Stream =>
    cell.generate('service', (index) => {
      if (index === MIDWAY) throwIfWanted()
      checkContext(cell)
      return createItem()
    })
  const file = (): Stream => {
    start()
    return cell.openFile('service')
  }
  const createObject = (): object => cell.track(expose({ get: () => SIZE }))
  const useTwice = (get: () => unknown): Promise<unknown> =>
    run(async () => {
      await get()
      await pause()
      return get()
    })

  const handle = {
    value: () => later(() => SIZE),
    put: (upload: Stream) => run(() => save(upload, pause)),
    async *items() {
      start()
      yield* generate(() => 'x')
    },
    open: (): object => cell.track(expose({ ...handle })),
  }
  return {
    ...handle,
    quick: () => SIZE,
    async wait() {
      await cell.waitForFiles()
      await pause()
    },
    block: () => cell.pause().then(() => new Promise(() => undefined)),
    echo: (bytes: Uint8Array) => later(() => bytes),
    putLater(upload: Stream) {
      cell.pinned.push(upload)
      return run(() => pause().then(() => save(upload, () => undefined)))
    },
    plainItems() {
      start()
      return generate(() => 'x')
    },
    async *objects() {
      start()
      yield* generate(createObject)
    },
    file,
    fileLater: () => later(() => cell.openFile('service')),
    wrappedFile: () => ({ body: file() }),
    async *progress(upload: Stream) {
      start()
      cell.pinned.push(upload)
      const end = cell.use('the method')
      try {
        let size = 0
        for await (const item of upload) {
          size += sizeOf(item)
          if (size > MIDWAY) throwIfWanted()
          // Yield only the first items. A generator that no longer yields cannot be stopped by `return`, so
          // the loop then ends only if the upload ends or fails
          else yield item
        }
        cell.stored.push(size)
        yield 'x'.repeat(size - MIDWAY)
      } finally {
        end()
      }
    },
    callBack: useTwice,
    useObject: (object: { get(): unknown }) => useTwice(() => object.get()),
    openLater: () => later(createObject),
    relay(method: string, ...args: unknown[]) {
      cell.pinned.push(args)
      type Methods = Record<string, (...args: unknown[]) => unknown>
      return backend?.context.connect<Methods>(backend.address, INTERFACE)[method]?.(...args)
    },
  }
}
