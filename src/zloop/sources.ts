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
  tolerant: boolean
  /** The number of consecutive poll errors. */
  errors: number
  ended: boolean
  readonly call: (revents: number) => unknown
}

/**
 * The sockets and descriptors of a loop. The destroy callbacks on the sockets must not refer strongly to any
 * handle, or the loop and its sockets would never be garbage-collected.
 */
export class Sources {
  #sources: Source[] = []
  readonly #watches = new Map<Pointer, () => void>()

  get empty(): boolean {
    return this.#sources.length === 0
  }

  /** Adds a source. Readers are kept ahead of pollers. */
  add(source: Source): void {
    const most = openFilesLimit()
    if (this.#sources.length >= most)
      throw outOfRange('sources', `at most ${most}, the limit of open files`, most + 1)
    const { socket } = source
    if (socket !== null) this.#watch(socket)
    const place = this.#sources.findIndex((each) => !each.isReader)
    if (source.isReader && place >= 0) this.#sources.splice(place, 0, source)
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

  filter(isMeant: (source: Source) => boolean): Source[] {
    return this.#sources.filter(isMeant)
  }

  /** Removes the matching sources. */
  end(isMeant: (source: Source) => boolean): void {
    for (const each of this.filter(isMeant)) each.ended = true
    this.#sources = this.filter((each) => !each.ended)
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
  get ending(): () => void {
    const watches = this.#watches
    return () => {
      for (const unwatch of watches.values()) unwatch()
      watches.clear()
    }
  }
}

/**
 * Counts consecutive errors, and returns true on the second. The first gives the handler a chance to recover.
 */
export function isHopeless(source: Source, revents: number): boolean {
  source.errors = revents & POLLERR && !source.tolerant ? source.errors + 1 : 0
  return source.errors > 1
}
