import { close, createReadStream, open, type ReadStream, read } from 'node:fs'
import type { Ending } from './endings.ts'
import type { Payload } from './payloads.ts'
import type { Way } from './ways.ts'

/** The size of every complete value, upload and result stream. */
export const SIZE = 12
/** The reader of a stream pauses after this many items. */
export const MIDWAY = 3
/** The source of a stream pauses before this item, so that some items are in transit, and others unsent. */
const HELD_ITEM = 6

export const TRACEPARENT = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01'

type Side = 'caller' | 'service'

/**
 * One test case of the matrix: a combination of a `Way`, a `Payload` and an `Ending`. It records what the
 * caller and the service observe. The call pauses midway, so that the ending can interrupt it there.
 */
export class Cell {
  readonly way: Way
  readonly payload: Payload
  readonly ending: Ending
  /** The timeout of the call in milliseconds. */
  readonly timeout: number
  /** `ok` and the size of the result, `left`, `sent`, or the error. */
  outcome: string | undefined
  isMidway = false
  isResumed = false
  /** How often the main method has started. */
  startCount = 0
  /** The sizes of the uploads that a method has read to their end. */
  readonly stored: number[] = []
  /** The abort signals of the methods that are running when the call pauses. */
  readonly signals: AbortSignal[] = []
  /** The open files, and the running generators and methods. */
  readonly inUse: Set<{ name: string }> = new Set()
  /** The functions and objects that were passed by reference. */
  readonly references: WeakRef<object>[] = []
  readonly problems: Set<string> = new Set()
  /** Keeps streams alive. Garbage collection would close a leaked stream, and so hide the leak. */
  readonly pinned: unknown[] = []
  readonly #resumed = Promise.withResolvers<void>()
  readonly #openings: Promise<void>[] = []

  constructor(way: Way, payload: Payload, ending: Ending, timeout: number) {
    this.way = way
    this.payload = payload
    this.ending = ending
    this.timeout = timeout
  }

  /** Waits midway until the ending has been applied. */
  async pause(): Promise<void> {
    if (this.ending.leaves) return
    this.isMidway = true
    await this.#resumed.promise
  }

  resume(): void {
    this.isResumed = true
    this.#resumed.resolve()
  }

  /** Records that something is in use, until the returned function is called. */
  use(name: string): () => void {
    const entry = { name }
    this.inUse.add(entry)
    return () => void this.inUse.delete(entry)
  }

  expect(condition: boolean, problem: string): void {
    if (!condition) this.problems.add(problem)
  }

  /** Records a function or object that must be released in the end. */
  track<T extends object>(reference: T): T {
    this.references.push(new WeakRef(reference))
    return reference
  }

  async *generate<T>(side: Side, createItem: (index: number) => T): AsyncGenerator<T> {
    const end = this.use(`the ${side}'s generator`)
    try {
      for (let index = 0; index < SIZE; index++) {
        if (index === HELD_ITEM) await this.#resumed.promise
        yield createItem(index)
      }
    } finally {
      end()
    }
  }

  /**
   * Opens a file stream that reads one character at a time. As in most programs, it has no `error` listener.
   */
  openFile(side: Side): ReadStream {
    const path = import.meta.filename + (this.ending.isFileMissing ? '.missing' : '')
    let readCount = 0
    const readUnlessHeld = (...args: Parameters<typeof read>): void => {
      if (readCount++ === HELD_ITEM) void this.#resumed.promise.then(() => read(...args))
      else read(...args)
    }
    const fs = { open, close, read: readUnlessHeld }
    const file = createReadStream(path, { encoding: 'latin1', end: SIZE - 1, highWaterMark: 1, fs })
    this.#openings.push(new Promise((resolve) => file.on('ready', resolve).on('close', resolve)))
    return file.on('close', this.use(`the ${side}'s file`))
  }

  /** Waits until each file is open, or has emitted its error. */
  async waitForFiles(): Promise<void> {
    await Promise.all(this.#openings)
  }

  /** Reads a stream, and returns its size. It leaves the loop if `onMidway` returns `'break'`. */
  async measure(stream: AsyncIterable<unknown>, onMidway: () => unknown): Promise<number | 'left'> {
    this.pinned.push(stream)
    let size = 0
    for await (const item of stream) {
      const wasEarly = size < MIDWAY
      size += sizeOf(item)
      if (wasEarly && size >= MIDWAY && (await onMidway()) === 'break') return 'left'
    }
    return size
  }
}

/** Returns the size of an item. Strings count by length, because a file stream may join several reads. */
export function sizeOf(item: unknown): number {
  return typeof item === 'string' ? item.length : 1
}
