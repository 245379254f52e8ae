import { NumberedTable } from '../common/numbered-table.ts'
import type { Frame } from '../protocol/messages.ts'

const MAX_REPLIES = 20_000
const MAX_TOTAL_BYTES = 16 * 1024 * 1024
/**
 * The factor by which the limits may be exceeded before the oldest replies are evicted. Eviction scans all
 * replies, so it should be rare.
 */
const EVICTION_FACTOR = 1.25
/** Larger replies are not kept. */
const MAX_REPLY_BYTES = 64 * 1024

/** A reply as it was sent. Its frames are null if it was too large to keep. */
interface CachedResponse {
  readonly id: number
  readonly frames: readonly Frame[] | null
  readonly bytes: number
  readonly hasReferences: boolean
}

/**
 * Keeps replies for resending, because the connection can break while one is in transit. A repeated call then
 * gets the same reply, and is not executed twice.
 */
export class ResponseCache {
  readonly #replies = new NumberedTable<CachedResponse>()
  #bytes = 0
  /** The highest id of a reply that was evicted before the caller acknowledged it. */
  #evictedUpTo = 0

  /** Keeps a copy of a reply. */
  store(id: number, frames: readonly Frame[], hasReferences: boolean = false): void {
    const bytes = countBytes(frames)
    if (bytes > MAX_REPLY_BYTES) this.#replies.set({ id, frames: null, bytes: 0, hasReferences })
    else {
      const copy = frames.every(isString) ? frames : frames.map(copyFrame)
      this.#replies.set({ id, frames: copy, bytes, hasReferences })
      this.#bytes += bytes
    }
    if (this.#replies.size > MAX_REPLIES * EVICTION_FACTOR || this.#bytes > MAX_TOTAL_BYTES * EVICTION_FACTOR)
      this.#evict()
  }

  /** The stored replies that contain functions, objects or streams. */
  get withReferences(): (readonly Frame[])[] {
    return this.#replies
      .items()
      .flatMap(({ frames, hasReferences }) => (frames && hasReferences ? [frames] : []))
  }

  #evict(): void {
    for (const each of this.#replies.sortedItems()) {
      if (this.#replies.size <= MAX_REPLIES && this.#bytes <= MAX_TOTAL_BYTES) return
      this.#forget(each)
      this.#evictedUpTo = Math.max(this.#evictedUpTo, each.id)
    }
  }

  #forget({ id, bytes }: CachedResponse): void {
    this.#replies.delete(id)
    this.#bytes -= bytes
  }

  /**
   * Returns the stored reply for a call id. Returns `'lost'` if the call may have run but its reply is no
   * longer stored, and undefined if nothing is known about the call.
   */
  find(id: number): readonly Frame[] | 'lost' | undefined {
    const entry = this.#replies.get(id)
    if (entry) return entry.frames ?? 'lost'
    return id <= this.#evictedUpTo ? 'lost' : undefined
  }

  /**
   * Forgets the replies that the caller has received: those with ids up to `id`, except the ids in `except`.
   */
  acknowledge(id: number, except: ReadonlySet<unknown> = new Set()): void {
    for (const each of this.#replies.items()) if (each.id <= id && !except.has(each.id)) this.#forget(each)
  }
}

/** Whether a reply is small enough to be kept. */
export function canStore(frames: readonly Frame[], maxBytes: number = MAX_REPLY_BYTES): boolean {
  return countBytes(frames) <= maxBytes
}

function countBytes(frames: readonly Frame[]): number {
  let bytes = 0
  for (const each of frames) bytes += each.length
  return bytes
}

const isString = (frame: Frame): boolean => typeof frame === 'string'

function copyFrame(frame: Frame): Frame {
  return typeof frame === 'string' ? frame : Buffer.from(frame)
}
