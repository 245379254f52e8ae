import { captureScope, type Scope } from '../../common/async-scope.ts'
import type { Upload } from '../streams/upload.ts'

/** The functions, objects and streams that one call has sent by reference. */
export class SentReferences {
  /** How often it has sent each id. */
  readonly ids: Map<number, number> = new Map()
  readonly uploads: Upload[] = []
  /** The stores of the code that has made the call. */
  readonly scope: Scope = captureScope()

  /** Whether the call can be made again with the same arguments: not if items of a stream would be missing. */
  get isIntact(): boolean {
    return !this.uploads.some((each) => each.isRead)
  }

  add(id: number): void {
    this.ids.set(id, (this.ids.get(id) ?? 0) + 1)
  }

  /** Keeps the streams for another attempt, until the call has succeeded or {@link recover} has ended. */
  hold(): void {
    for (const each of this.uploads) each.hold()
  }

  release(): void {
    for (const each of this.uploads) each.release()
  }

  /** Runs what may make the failed call again. That sends the references again, and they keep the stores of the caller. */
  async recover(again: () => Promise<unknown>): Promise<unknown> {
    for (const each of this.uploads) each.offer()
    try {
      return await this.scope.runInAsyncScope(again)
    } finally {
      this.release()
    }
  }
}
