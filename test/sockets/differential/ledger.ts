import assert from 'node:assert/strict'
import { EventEmitter, once } from 'node:events'
import type { MessageLike } from '../../../src/index.ts'
import type { Random } from '../../helpers/random.ts'

/**
 * The frames that follow a message's id. They depend on the id, so that a mix-up of two messages is detected.
 */
const SHAPES = {
  single: () => [],
  parts: (id) => [`é€😀${id}`, new TextEncoder().encode(`..${id}..`).subarray(2, -2)],
  empties: () => ['', null, Buffer.alloc(0)],
  medium: (id) => [Buffer.alloc(700, id), id],
  large: (id) => [Buffer.alloc(5000, id), id],
} satisfies Record<string, (id: string) => (string | Uint8Array | null)[]>

export type Shape = keyof typeof SHAPES

export function pickShape(random: Random): Shape {
  return random.pick<Shape>('single', 'single', 'parts', 'parts', 'empties', 'medium', 'large')
}

interface Entry {
  readonly sender: string
  readonly number: number
  readonly shape: Shape
  isRefused: boolean
}

/** Creates the messages of a script, and checks that each arrives whole, in order and at most once. */
export class Ledger {
  readonly #entries = new Map<string, Entry>()
  /** The number of the last message, for each pair of sender and receiver. */
  readonly #lastNumbers = new Map<string, number>()
  /** The ids of the messages that were neither received nor refused. */
  readonly #outstanding = new Set<string>()
  readonly #emitter = new EventEmitter()

  /** Returns a new message. Its first frame is its id, which begins with the topic. */
  create(sender: string, shape: Shape, topic = ''): [id: string, ...MessageLike[]] {
    const number = this.#entries.size
    const id = `${topic}|${sender}|${number}`
    this.#entries.set(id, { sender, number, shape, isRefused: false })
    this.#outstanding.add(id)
    return [id, ...SHAPES[shape](id)]
  }

  /** Records that sending has failed, so that the message must not arrive. */
  refuse(id: string): void {
    assert.ok(this.#outstanding.has(id), `${id} arrived although its send failed`)
    this.#find(id).isRefused = true
    this.#settle(id)
  }

  /** Checks a received message, and returns its id and sender. */
  check(receiver: string, [first, ...frames]: Buffer[]): { id: string; sender: string } {
    const id = String(first)
    const { sender, number, shape, isRefused } = this.#find(id)
    const expected = SHAPES[shape](id).map((frame) => Buffer.from(frame ?? ''))
    const isWhole =
      frames.length === expected.length && expected.every((each, at) => frames[at]?.equals(each))
    assert.ok(isWhole, `${id} arrived with other frames`)
    assert.ok(!isRefused, `${id} arrived although its send failed`)
    const route = `${sender} to ${receiver}`
    assert.ok(number > (this.#lastNumbers.get(route) ?? -1), `${id} arrived twice, or out of order`)
    this.#lastNumbers.set(route, number)
    this.#settle(id)
    return { id, sender }
  }

  /** Stops waiting for the messages of a sender whose connection has ended. They may still arrive. */
  giveUp(sender: string): void {
    for (const id of this.#outstanding) if (this.#find(id).sender === sender) this.#settle(id)
  }

  /**
   * Resolves when all messages have arrived. It does not touch any socket, because that could hide a missed
   * wake-up.
   */
  async allArrived(): Promise<void> {
    if (this.#outstanding.size > 0) await once(this.#emitter, 'empty')
  }

  #settle(id: string): void {
    if (this.#outstanding.delete(id) && this.#outstanding.size === 0) this.#emitter.emit('empty')
  }

  #find(id: string): Entry {
    return this.#entries.get(id) ?? assert.fail(`a message that was never sent arrived: ${id.slice(0, 40)}`)
  }
}
