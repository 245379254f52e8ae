// The NATS stream names and subjects of a queue. A subject consists of dot-separated tokens; * and > are
// wildcards.

const QUEUE_NAME = /^[\w-]{1,100}$/
/** NATS recommends short subjects, and file systems limit names to 255 bytes. */
const LONGEST_ID = 200

export class Names {
  readonly tasks: string
  readonly results: string
  readonly sizes: string
  /** The consumer that all workers share. */
  readonly consumer = 'engines'
  readonly #prefix: string

  /** @throws TypeError if the name is not valid in NATS */
  constructor(queue: string) {
    if (typeof queue !== 'string' || !QUEUE_NAME.test(queue))
      throw new TypeError(
        `The name of a queue must have 1 to 100 letters, digits, - and _, not ${JSON.stringify(queue)}`,
      )
    this.tasks = `czmq-${queue}-tasks`
    this.results = `czmq-${queue}-results`
    this.sizes = `czmq-${queue}-sizes`
    this.#prefix = `czmq.${queue}`
  }

  get taskSubjects(): string {
    return `${this.#prefix}.task.*.*`
  }

  get resultSubjects(): string[] {
    return [`${this.#prefix}.result.*.*`, `${this.#prefix}.batch.*`]
  }

  /** @param index the item's index, or * for all items */
  task(batch: string, index: number | '*'): string {
    return `${this.#prefix}.task.${batch}.${index}`
  }

  result(batch: string, index: number | '*'): string {
    return `${this.#prefix}.result.${batch}.${index}`
  }

  size(batch: string): string {
    return `${this.#prefix}.size.${batch}`
  }

  batch(batch: string): string {
    return `${this.#prefix}.batch.${batch}`
  }
}

/**
 * Encodes a batch id, which may contain any characters, as a subject token.
 *
 * @throws TypeError if the id is empty, too long, or not a string
 */
export function tokenOf(id: unknown): string {
  if (typeof id !== 'string' || id === '')
    throw new TypeError("A batch needs an id, so that it can resume after a crash: { id: 'night-17' }")
  const token = encoded(id)
  if (token.length > LONGEST_ID)
    throw new TypeError(`The id of a batch may have ${LONGEST_ID} bytes when encoded, not ${token.length}`)
  return token
}

function encoded(id: string): string {
  try {
    return encodeURIComponent(id).replace(
      /[.*!~'()]/g,
      (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`,
    )
  } catch (cause) {
    throw new TypeError('The id of a batch has half of a surrogate pair, which is not a character', { cause })
  }
}

/** Returns the batch token and item index of a subject. */
export function placeOf(subject: string): { batch: string; index: number } {
  const [batch = '', index] = subject.split('.').slice(-2)
  return { batch, index: Number(index) }
}
