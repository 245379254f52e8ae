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

  /**
   * Keeps the call's unread streams open, so that a retry can send them again. They stay open until the call
   * has succeeded or {@link recover} has ended.
   */
  hold(): void {
    for (const each of this.uploads) each.hold()
  }

  release(): void {
    for (const each of this.uploads) each.release()
  }

  /**
   * Runs `again`, which may retry the failed call, and then lets the call's streams close. `again` runs in
   * the async context of the original caller, so that resent callbacks and streams still run in that context.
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
