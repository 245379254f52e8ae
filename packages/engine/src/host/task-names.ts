// The names of a program's tasks, for the metrics and tables of a host. Only the beginning of each message is read.

import { KIND } from '../message/message.ts'

/** Bytes at the beginning of a body that contain what is looked for. */
const HEAD = 400
const LONGEST_NAME = 80
/** Streams whose names are remembered. */
const MOST_STREAMS = 1000
/** Older programs do not send the names of functions. */
const UNNAMED = '(unnamed)'

export class TaskNames {
  /** By the program's numbers. */
  readonly #functions = new Map<number, { name: string; isStream: boolean }>()
  /** By their keys. */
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

  /** The name of a RUN, LIST or CALL. */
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
