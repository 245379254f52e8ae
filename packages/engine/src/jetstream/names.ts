// The NATS stream names and subjects of a queue. A subject consists of dot-separated tokens; * and > are
// wildcards.

const QUEUE_NAME = /^[\w-]{1,100}$/
/**
 * The maximum length of an encoded batch id. NATS recommends short subjects, and file systems limit names to
 * 255 bytes.
 */
const MAX_ID_BYTES = 200

export class QueueNames {
  readonly taskStream: string
  readonly resultStream: string
  readonly sizeStream: string
  /** The consumer that all workers share. */
  readonly consumer = 'engines'
  readonly #prefix: string

  /**
   * Derives the names of the streams and subjects from the queue's name.
   *
   * @throws TypeError if the name is not valid in NATS
   */
  constructor(queue: string) {
    if (typeof queue !== 'string' || !QUEUE_NAME.test(queue))
      throw new TypeError(
        `The name of a queue must have 1 to 100 letters, digits, - and _, not ${JSON.stringify(queue)}`,
      )
    this.taskStream = `czmq-${queue}-tasks`
    this.resultStream = `czmq-${queue}-results`
    this.sizeStream = `czmq-${queue}-sizes`
    this.#prefix = `czmq.${queue}`
  }

  get taskSubjects(): string {
    return `${this.#prefix}.task.*.*`
  }

  get resultSubjects(): string[] {
    return [`${this.#prefix}.result.*.*`, `${this.#prefix}.batch.*`]
  }

  get pullSubject(): string {
    return `$JS.API.CONSUMER.MSG.NEXT.${this.taskStream}.${this.consumer}`
  }

  /**
   * Returns the subject on which an item's task is stored.
   *
   * @param index the item's index, or * for all items
   */
  taskSubject(batch: string, index: number | '*'): string {
    return `${this.#prefix}.task.${batch}.${index}`
  }

  resultSubject(batch: string, index: number | '*'): string {
    return `${this.#prefix}.result.${batch}.${index}`
  }

  sizeSubject(batch: string): string {
    return `${this.#prefix}.size.${batch}`
  }

  batchSubject(batch: string): string {
    return `${this.#prefix}.batch.${batch}`
  }

  /**
   * The subject that marks a stopped submission. It cannot clash with another batch's subject, because `!` is
   * escaped in batch ids.
   */
  stopSubject(batch: string): string {
    return `${this.batchSubject(batch)}!stopped`
  }

  /** The subject of the withdrawal record, which lists tasks withdrawn after delivery to a worker. */
  withdrawalSubject(batch: string): string {
    return `${this.batchSubject(batch)}!withdrawn`
  }
}

/**
 * Encodes a batch id, which may contain any characters, as a subject token.
 *
 * @throws TypeError if the id is empty, too long, or not a string
 */
export function encodeBatchId(id: unknown): string {
  if (typeof id !== 'string' || id === '')
    throw new TypeError("A batch needs an id, so that it can resume after a crash: { id: 'night-17' }")
  const token = percentEncode(id)
  if (token.length > MAX_ID_BYTES)
    throw new TypeError(
      `The id of a batch may have at most ${MAX_ID_BYTES} bytes when encoded, not ${token.length}`,
    )
  return token
}

function percentEncode(id: string): string {
  try {
    return encodeURIComponent(id).replace(
      /[.*!~'()]/g,
      (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`,
    )
  } catch (cause) {
    throw new TypeError('The id of a batch is not valid Unicode: it contains a lone surrogate', { cause })
  }
}

/** Returns the batch token and item index of a subject. */
export function parseSubject(subject: string): { batch: string; index: number } {
  const [batch = '', index] = subject.split('.').slice(-2)
  return { batch, index: Number(index) }
}
