import { type AsyncScope, captureScope } from '../../common/async-scope.ts'
import type { Upload } from '../streams/upload.ts'

/** The functions, objects and streams that one call has sent by reference. */
export class SentReferences {
  /** How often the call has sent each id. */
  readonly ids: Map<number, number> = new Map()
  readonly uploads: Upload[] = []
  /** The async context of the code that made the call. */
  readonly scope: AsyncScope = captureScope()

  /**
   * Whether the call can be repeated with the same arguments. That is impossible once one of its streams has
   * been read.
   */
  get canResend(): boolean {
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

  /**
   * Runs a function that may retry the failed call. It runs in the caller's async context, so that callbacks
   * and streams that are sent again still run in that context.
   */
  async recover(again: () => Promise<unknown>): Promise<unknown> {
    for (const each of this.uploads) each.offer()
    try {
      return await this.scope.runInAsyncScope(again)
    } finally {
      this.release()
    }
  }
}
