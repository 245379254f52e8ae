import { outOfRange } from '../common/errors.ts'
import { onDestroy, socketOf } from '../handles/handle.ts'
import type { AnySocket } from '../handles/socket-kinds.ts'
import { POLLERR } from '../raw/generated/constants.ts'
import { openFilesLimit } from '../raw/io/poll.ts'
import type { Pointer, PollItem } from '../raw/types.ts'
import { checkPollable } from '../zpoller/readers.ts'

/** A polled socket or descriptor, with one handler. */
export interface Source {
  readonly socket: AnySocket | null
  readonly isReader: boolean
  /** The item that is passed to `zmq_poll`. */
  readonly item: PollItem
  /** Whether the source stays registered after poll errors. */
  isTolerant: boolean
  /** The number of consecutive poll errors. */
  errorCount: number
  isRemoved: boolean
  readonly call: (revents: number) => unknown
}

/**
 * The sockets and descriptors of a loop. The destroy callbacks on the sockets must not refer strongly to any
 * handle, or the loop and its sockets would never be garbage-collected.
 */
export class Sources {
  #sources: Source[] = []
  readonly #watches = new Map<Pointer, () => void>()

  get isEmpty(): boolean {
    return this.#sources.length === 0
  }

  /** Adds a source. Readers are kept ahead of pollers. */
  add(source: Source): void {
    const limit = openFilesLimit()
    if (this.#sources.length >= limit)
      throw outOfRange('sources', `at most ${limit}, the limit of open files`, limit + 1)
    const { socket } = source
    if (socket !== null) this.#watch(socket)
    const firstPoller = this.#sources.findIndex((each) => !each.isReader)
    if (source.isReader && firstPoller >= 0) this.#sources.splice(firstPoller, 0, source)
    else this.#sources.push(source)
  }

  #watch(socket: AnySocket): void {
    const pointer = socketOf(socket, 'socket')
    checkPollable(pointer)
    if (this.#watches.has(pointer)) return
    const self = new WeakRef<Sources>(this)
    this.#watches.set(
      pointer,
      onDestroy(socket, () => self.deref()?.end((each) => each.item.socket === pointer)),
    )
  }

  filter(predicate: (source: Source) => boolean): Source[] {
    return this.#sources.filter(predicate)
  }

  /** Removes the matching sources. */
  end(predicate: (source: Source) => boolean): void {
    for (const each of this.filter(predicate)) each.isRemoved = true
    this.#sources = this.filter((each) => !each.isRemoved)
    const polled = new Set(this.#sources.map((each) => each.item.socket))
    for (const [pointer, unwatch] of this.#watches) {
      if (polled.has(pointer)) continue
      unwatch()
      this.#watches.delete(pointer)
    }
  }

  /** A copy of the list, because handlers may add and remove sources. */
  get all(): readonly Source[] {
    return [...this.#sources]
  }

  /** A function that unregisters the destroy callbacks. Call it when the loop is destroyed. */
  get cleanup(): () => void {
    const watches = this.#watches
    return () => {
      for (const unwatch of watches.values()) unwatch()
      watches.clear()
    }
  }
}

/**
 * Counts a source's consecutive poll errors, and returns true from the second on. After the first error, the
 * handler is still called, so that it can recover.
 */
export function hasFailedTwice(source: Source, revents: number): boolean {
  source.errorCount = revents & POLLERR && !source.isTolerant ? source.errorCount + 1 : 0
  return source.errorCount > 1
}
