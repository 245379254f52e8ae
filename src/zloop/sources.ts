import { outOfRange } from '../common/errors.ts'
import { socketOf } from '../handles/handle.ts'
import type { AnySocket } from '../handles/socket-kinds.ts'
import { POLLERR } from '../raw/generated/constants.ts'
import { openFilesLimit } from '../raw/io/poll.ts'
import type { PollItem } from '../raw/types.ts'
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

/** The sockets and descriptors of a loop. A socket that is destroyed is removed from the loop. */
export class Sources {
  #sources: Source[] = []

  get isEmpty(): boolean {
    return this.#sources.every(hasEnded)
  }

  /** Adds a source. Readers are kept ahead of pollers. */
  add(source: Source): void {
    this.#prune()
    const limit = openFilesLimit()
    if (this.#sources.length >= limit)
      throw outOfRange('sources', `at most ${limit}, the limit of open files`, limit + 1)
    if (source.socket !== null) checkPollable(socketOf(source.socket, 'socket'))
    const firstPoller = this.#sources.findIndex((each) => !each.isReader)
    if (source.isReader && firstPoller >= 0) this.#sources.splice(firstPoller, 0, source)
    else this.#sources.push(source)
  }

  filter(predicate: (source: Source) => boolean): Source[] {
    this.#prune()
    return this.#sources.filter(predicate)
  }

  /** Removes the matching sources. */
  end(predicate: (source: Source) => boolean): void {
    for (const each of this.filter(predicate)) each.isRemoved = true
    this.#prune()
  }

  /** A copy of the list, because handlers may add and remove sources. */
  get all(): readonly Source[] {
    this.#prune()
    return [...this.#sources]
  }

  #prune(): void {
    if (this.#sources.some(hasEnded)) this.#sources = this.#sources.filter((each) => !hasEnded(each))
  }
}

/** Whether a source has been removed, or its socket destroyed. */
export function hasEnded({ isRemoved, socket }: Source): boolean {
  return isRemoved || socket?.destroyed === true
}

/**
 * Counts a source's consecutive poll errors, and returns true from the second on. After the first error, the
 * handler is still called, so that it can recover.
 */
export function hasFailedTwice(source: Source, revents: number): boolean {
  source.errorCount = revents & POLLERR && !source.isTolerant ? source.errorCount + 1 : 0
  return source.errorCount > 1
}
