// The tasks that a worker gives to its engines. Their results stay encoded.

import type { IncomingMessage } from '../message/message.ts'
import { KIND } from '../message/message.ts'
import type { EngineQueue } from '../schedule/engine-queue.ts'
import { Task } from '../schedule/task.ts'
import { GROUP_ITEMS } from './group-format.ts'

/** An engine begins no further item of a group after this time. */
const MAX_GROUP_MS = 100

export class EncodedTask extends Task {
  /** Whether the queue would deliver the task again if its engine died. */
  hasQueueRetry = false

  override get hasRetry(): boolean {
    return this.hasQueueRetry || super.hasRetry
  }

  protected override decodeResult(frames: readonly Buffer[]): unknown {
    return frames
  }
}

/** A group (see group-format.ts), which an engine runs as a LIST. */
export class GroupTask extends EncodedTask {
  /** The number of items that the engine has run, once it has replied. */
  itemCount = 0

  override get calls(): number {
    return GROUP_ITEMS
  }

  /** Any item may turn out to be long, so no task may wait behind a group. */
  override get estimatedMs(): number {
    return Number.POSITIVE_INFINITY
  }

  /** Counts each item as a task, in the engine's statistics and in the function's average duration. */
  override onReply(message: IncomingMessage, engineQueue: EngineQueue): void {
    if (message.kind === KIND.ERROR) {
      super.onReply(message, engineQueue)
      return
    }
    const [values, errors] = JSON.parse(String(message.frames[0])) as [unknown[], object]
    const failed = Object.keys(errors).length
    const itemMs = message.time / Math.max(1, values.length)
    this.itemCount = values.length
    // `Task` adds one success, and the time of one item
    engineQueue.statistics.count(values.length - failed - 1, failed, message.time - itemMs)
    super.onReply({ ...message, time: itemMs }, engineQueue)
  }
}

/**
 * Returns the arguments of a group's LIST as JSON. An engine of 0.6.0 knows no time limit, and could run 64 long items.
 * It reads only the second argument, which leaves it no room for results, so it runs none.
 *
 * @param items the group's items as JSON
 */
export function formatGroupArguments(
  items: string,
  maxBytes: number,
  timeout = Number.POSITIVE_INFINITY,
): string {
  // The timeout applies to the whole group, so the last item must begin long before it
  return `${items},-1,${JSON.stringify([maxBytes, Math.min(MAX_GROUP_MS, timeout / 4)])}`
}
