// Items of a map that an engine gets in one message: one, or several if the function takes little time.

import { decode, decodeBody, parseBody } from '../message/decode.ts'
import { encode } from '../message/encode.ts'
import { type DeathBody, type ErrorBody, type Incoming, KIND } from '../message/message.ts'
import type { KnownFunction } from '../tasks/known.ts'
import type { EngineQueue, Job } from './engine-queue.ts'
import { learn } from './task.ts'

/** What a map does with what becomes of its items. */
export interface ItemListener {
  readonly timeout: number | undefined
  /** So many results have so many bytes. */
  weigh(count: number, bytes: number): void
  succeeded(index: number, value: unknown, engineQueue: EngineQueue): void
  failed(index: number, reason: unknown, engineQueue: EngineQueue): void
  /** The error of an item, as an engine has described it. */
  threw(index: number, error: ErrorBody, engineQueue: EngineQueue): void
  report(value: unknown): void
  /** The engine has died while these may have begun. */
  died(items: ItemList, death: Omit<DeathBody, 'begun'>, engineQueue: EngineQueue): void
  /** They had not begun. */
  returned(items: ItemList): void
  /** There is nothing more to expect of these. */
  ended(items: ItemList): void
}

export class ItemList implements Job {
  readonly uses: KnownFunction
  readonly first: number
  readonly items: readonly unknown[]
  readonly body: string
  readonly frames: readonly Uint8Array[]
  /** So many engines have died with these. */
  readonly deaths: number
  readonly #map: ItemListener

  /**
   * @param first index of the first item
   * @throws SerializationError if one of them cannot travel
   */
  constructor(map: ItemListener, uses: KnownFunction, first: number, items: readonly unknown[], deaths = 0) {
    this.#map = map
    this.uses = uses
    this.first = first
    this.items = items
    this.deaths = deaths
    const frames: Uint8Array[] = []
    const place = items.length === 1 ? `item ${first}` : 'items'
    const encoded = encode(items.length === 1 ? items[0] : items, frames, place)
    this.body = `[${uses.id},[${JSON.stringify(encoded)}]]`
    this.frames = frames
  }

  /** The same items as two lists, of which the first has so many. */
  split(count: number): [ItemList, ItemList] {
    const part = (start: number, end?: number) =>
      new ItemList(this.#map, this.uses, this.first + start, this.items.slice(start, end), this.deaths)
    return [part(0, count), part(count)]
  }

  get kind(): number {
    return this.items.length === 1 ? KIND.RUN : KIND.LIST
  }

  get name(): string {
    const last = this.first + this.items.length - 1
    const items = last === this.first ? `item ${last}` : `items ${this.first} to ${last}`
    return `${this.uses.name} of ${items}`
  }

  get calls(): number {
    return this.items.length
  }

  get timeout(): number | undefined {
    return this.#map.timeout
  }

  get expected(): number {
    return (this.uses.usual ?? Number.POSITIVE_INFINITY) * this.items.length
  }

  get bytes(): number {
    return this.body.length + sizeOf(this.frames)
  }

  answered(message: Incoming, engineQueue: EngineQueue): void {
    if (message.kind === KIND.ERROR)
      this.#allThrew(JSON.parse(String(message.frames[0])), message.time, engineQueue)
    else {
      learn(this.uses, message.time / this.items.length)
      this.#decode(message, engineQueue)
    }
    this.#map.ended(this)
  }

  #decode(message: Incoming, engineQueue: EngineQueue): void {
    this.#map.weigh(this.items.length, sizeOf(message.frames))
    let parsed: [unknown, boolean]
    try {
      parsed = parseBody(message.frames)
    } catch (error) {
      this.#allFailed(error, engineQueue)
      return
    }
    this.#parsed(parsed, message, engineQueue)
  }

  /** The engine could not even begin with the list. */
  #allThrew(error: ErrorBody, time: number, engineQueue: EngineQueue): void {
    engineQueue.statistics.count(0, this.items.length, time)
    this.items.forEach((_, offset) => {
      this.#map.threw(this.first + offset, error, engineQueue)
    })
  }

  #parsed(
    [answer, isSpecial]: [unknown, boolean],
    { kind, time, frames }: Incoming,
    engineQueue: EngineQueue,
  ): void {
    const [values, errors] = (kind === KIND.VALUE ? [[answer], {}] : answer) as [
      unknown[],
      Record<number, ErrorBody>,
    ]
    const failed = Object.keys(errors).length
    engineQueue.statistics.count(values.length - failed, failed, time)
    for (let offset = 0; offset < values.length; offset++) {
      const error = failed === 0 ? undefined : errors[offset]
      if (error !== undefined) this.#map.threw(this.first + offset, error, engineQueue)
      else if (isSpecial)
        this.#decodeItem(this.first + offset, () => decode(values[offset], frames), engineQueue)
      else this.#map.succeeded(this.first + offset, values[offset], engineQueue)
    }
  }

  /** A result that JavaScript does not have here is the error of its item alone. */
  #decodeItem(index: number, read: () => unknown, engineQueue: EngineQueue): void {
    let value: unknown
    try {
      value = read()
    } catch (error) {
      this.#map.failed(index, error, engineQueue)
      return
    }
    this.#map.succeeded(index, value, engineQueue)
  }

  report(message: Incoming): void {
    this.#map.report(decodeBody(message.frames))
  }

  stopped(reason: unknown, engineQueue: EngineQueue): void {
    this.#allFailed(reason, engineQueue)
    this.#map.ended(this)
  }

  #allFailed(reason: unknown, engineQueue: EngineQueue): void {
    this.items.forEach((_, offset) => {
      this.#map.failed(this.first + offset, reason, engineQueue)
    })
  }

  died(death: Omit<DeathBody, 'begun'>, engineQueue: EngineQueue): void {
    this.#map.died(this, death, engineQueue)
  }

  returned(): void {
    this.#map.returned(this)
  }
}

function sizeOf(frames: readonly Uint8Array[]): number {
  return frames.reduce((sum, frame) => sum + frame.byteLength, 0)
}
