// Extracts the names of a program's tasks, for the host's metrics and tables. Only the start of each message
// is parsed.

import { KIND } from '../message/message.ts'

/** The number of bytes to search at the start of a body. */
const HEAD = 400
const LONGEST_NAME = 80
/** The maximum number of stream names to remember. */
const MOST_STREAMS = 1000
/** Programs of 0.1.0 do not send function names. */
const UNNAMED = '(unnamed)'

export class TaskNames {
  /** The functions, keyed by the program's function id. */
  readonly #functions = new Map<number, { name: string; isStream: boolean }>()
  /** The function name of each stream, keyed by the stream's key. */
  readonly #streams = new Map<string, string>()

  define(id: number, body: Buffer): void {
    const head = body.toString('utf8', 0, HEAD)
    const [, use, name = `"${UNNAMED}"`] = /^\{(?:"use":"(\w+)",)?"name":("(?:[^"\\]|\\.)*")/.exec(head) ?? []
    if (head === 'null') this.#functions.delete(id)
    else
      this.#functions.set(id, {
        name: String(JSON.parse(name)).slice(0, LONGEST_NAME),
        isStream: use === 'stream',
      })
  }

  /** Returns the task name for a RUN, LIST or CALL message. */
  nameOf(kind: number, body: Buffer): string {
    if (kind === KIND.CALL) {
      const [, call = UNNAMED, key = ''] =
        /^\["(\w{1,20})"(?:,"([\w-]+)")?/.exec(body.toString('latin1', 0, HEAD)) ?? []
      return ((call === 'pull' || call === 'close') && this.#streams.get(key)) || call
    }
    const { name = UNNAMED, isStream } =
      this.#functions.get(Number(body.toString('latin1', 1, body.indexOf(',')))) ?? {}
    if (isStream) this.#remember(/"([\w-]+)"/.exec(body.toString('latin1', 0, HEAD))?.[1] ?? '', name)
    return name
  }

  #remember(key: string, name: string): void {
    this.#streams.set(key, name)
    const [oldest = ''] = this.#streams.keys()
    if (this.#streams.size > MOST_STREAMS) this.#streams.delete(oldest)
  }
}
