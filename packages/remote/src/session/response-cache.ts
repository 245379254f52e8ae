import { NumberedTable } from '../common/numbered-table.ts'
import type { Frame } from '../protocol/messages.ts'

const MOST = 20_000
const MOST_BYTES = 16 * 1024 * 1024
/**
 * The factor by which the limits may be exceeded before the oldest replies are evicted. Eviction scans all
 * replies, so it should be rare.
 */
const SLACK = 1.25
/** Larger replies are not kept. */
const LARGEST = 64 * 1024

/** A reply as it was sent. Its frames are null if it was too large to keep. */
interface Kept {
  readonly id: number
  readonly frames: readonly Frame[] | null
  readonly bytes: number
}

/**
 * Keeps replies for resending, because the connection can break while one is in transit. A repeated call then
 * gets the same reply, and is not executed twice.
 */
export class ResponseCache {
  readonly #replies = new NumberedTable<Kept>()
  #bytes = 0
  /** Replies up to this id were forgotten without being acknowledged. */
  #floor = 0

  /** Keeps a copy of a reply. */
  keep(id: number, frames: readonly Frame[]): void {
    let bytes = 0
    for (const each of frames) bytes += each.length
    if (bytes > LARGEST) this.#replies.set({ id, frames: null, bytes: 0 })
    else {
      this.#replies.set({ id, frames: frames.every(isText) ? frames : frames.map(copied), bytes })
      this.#bytes += bytes
    }
    if (this.#replies.size > MOST * SLACK || this.#bytes > MOST_BYTES * SLACK) this.#evict()
  }

  #evict(): void {
    for (const each of this.#replies.inOrder()) {
      if (this.#replies.size <= MOST && this.#bytes <= MOST_BYTES) return
      this.#forget(each)
      this.#floor = Math.max(this.#floor, each.id)
    }
  }

  #forget({ id, bytes }: Kept): void {
    this.#replies.delete(id)
    this.#bytes -= bytes
  }

  /**
   * Returns the reply to a repeated call, or `'lost'` if the call may have run but its reply is no longer
   * stored.
   */
  find(id: number): readonly Frame[] | 'lost' | undefined {
    const known = this.#replies.get(id)
    if (known) return known.frames ?? 'lost'
    return id <= this.#floor ? 'lost' : undefined
  }

  /** Forgets the replies up to `id`, which the caller has received, apart from those in `except`. */
  acknowledge(id: number, except: ReadonlySet<unknown> = new Set()): void {
    for (const each of this.#replies.items()) if (each.id <= id && !except.has(each.id)) this.#forget(each)
  }
}

const isText = (frame: Frame): boolean => typeof frame === 'string'

function copied(frame: Frame): Frame {
  return typeof frame === 'string' ? frame : Buffer.from(frame)
}
