import type { IncomingMessage } from '../message/message.ts'

/** The number of unused places at the front from which a queue that is not empty is compacted. */
const MAX_UNUSED_PLACES = 1024

/** The tasks that have not started, in order. It keeps an index, because `shift` is slow for a long array. */
export class TaskQueue {
  #messages: (IncomingMessage | undefined)[] = []
  #nextIndex = 0

  get isEmpty(): boolean {
    return this.#nextIndex >= this.#messages.length
  }

  add(message: IncomingMessage): void {
    this.#messages.push(message)
  }

  /** Removes the first task. The queue must not be empty. */
  take(): IncomingMessage {
    const message = this.#messages[this.#nextIndex] as IncomingMessage
    // Release the message, whose arrays may be large
    this.#messages[this.#nextIndex++] = undefined
    return message
  }

  /** Removes a task. Returns false if it has already started. */
  remove(task: number): boolean {
    const index = this.#messages.findIndex((message) => message?.task === task)
    if (index !== -1) this.#messages.splice(index, 1)
    return index !== -1
  }

  /** Frees the places of the tasks that have started, if that is worth a copy. */
  compact(): void {
    if (!this.isEmpty && this.#nextIndex < MAX_UNUSED_PLACES) return
    this.#messages = this.#messages.slice(this.#nextIndex)
    this.#nextIndex = 0
  }
}
