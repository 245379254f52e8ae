// A Date from Python has a mark with what a Date cannot hold, so that it returns unchanged, also from a row or a list.
// czmq_engine/time_marks.py is the other side.
//
//   form   `ZONE|UNIT`. The zone is empty for a time without one, and the unit is `us` if it is absent. A further
//          `|fold` means the second pass of a repeated hour. With a zone, only a `datetime` lacks the unit
//   rest   the seconds by which the time's clock is ahead of the Date: its UTC offset, and its part below a millisecond
//
// The rest of a Date that the program has made or changed is NaN. A column's mark is `FORM;RESTS` (see time-rests.ts).
//
// JavaScript sends all marks in `$zones`, which fingerprints omit. Python appends the mark of a single
// time to its tag, which is shorter.

import { types } from 'node:util'
import { type Column, isMissing } from './columns.ts'
import { formatRests, parseRests } from './time-rests.ts'

/** From coarse to fine. */
const UNITS = ['s', 'ms', 'us', 'ns']
const DEFAULT_UNIT = 'us'

/** Lets a subclass add private fields to any object. `deepStrictEqual` and `inspect` do not see them. */
class Target {
  constructor(target: object) {
    // biome-ignore lint/correctness/noConstructorReturn: the subclass adds its fields to the returned object
    return target
  }
}

class PrivateMark extends Target {
  readonly #form: string
  /** The low 32 bits of the time for which the rest is valid. The whole time would cost each Date an allocation. */
  readonly #timeBits: number
  readonly #rest: number

  constructor(target: Date | Column, form: string, time = 0, rest = Number.NaN) {
    super(target)
    this.#form = form
    this.#timeBits = time | 0
    this.#rest = rest
  }

  static getForm(target: object): string | undefined {
    return #form in target ? target.#form : undefined
  }

  /** Returns NaN for a Date that the program has made or changed. */
  static getRest(date: Date): number {
    const time = date.getTime()
    return #rest in date && date.#timeBits === (time | 0) && !Number.isNaN(time) ? date.#rest : Number.NaN
  }
}

/** A task that uses engines itself loads a second copy of this module, which needs the same private fields. */
const MARK_KEY = Symbol.for('czmq.engine.TimeMark')
const globals: { [MARK_KEY]?: typeof PrivateMark } = globalThis as object
globals[MARK_KEY] ??= PrivateMark
const Mark = globals[MARK_KEY]

function createDate(time: number, form: string | undefined, rest = 0): Date {
  const date = new Date(time)
  if (form !== undefined) new Mark(date, form, time, rest)
  return date
}

export function copyDate(date: Date): Date {
  return createDate(date.getTime(), Mark.getForm(date), Mark.getRest(date))
}

/** Gives a copy of a column the form with which the original has arrived. */
export function copyColumnForm(original: Column, copy: Column): void {
  const form = Mark.getForm(original)
  if (form !== undefined) new Mark(copy, form)
}

export interface EncodedDate {
  $: [tag: 'date', time: unknown, form?: string, rest?: number]
  $zones?: [form: string, rest: number]
}

/** @param time the Date's time, already encoded */
export function encodeDate(date: Date, time: unknown): EncodedDate {
  const form = Mark.getForm(date)
  const rest = Mark.getRest(date)
  if (form === undefined || Number.isNaN(rest)) return { $: ['date', time] }
  return { $: ['date', time], $zones: [form, rest] }
}

/** @param time the Date's time, already decoded */
export function decodeDate({ $, $zones }: EncodedDate, time: number): Date {
  return $zones === undefined ? createDate(time, $[2], $[3]) : createDate(time, $zones[0], $zones[1])
}

export function decodeDateColumn(times: Float64Array, mark: string | null | undefined): (Date | null)[] {
  const [form, restsText] = mark?.split(';') ?? []
  const rests = restsText ? parseRests(restsText, times.length) : null

  const dates: (Date | null)[] = []
  for (let index = 0; index < times.length; index++) {
    const time = times[index] as number
    dates.push(Number.isNaN(time) ? null : createDate(time, form, rests?.[index]))
  }

  if (form !== undefined) new Mark(dates, form)
  return dates
}

/** Returns the times of a column, and its mark if it has anything from Python. Returns null if a value is not a Date. */
export function encodeDateColumn(column: Column): { times: Float64Array; mark: string | null } | null {
  const times = new Float64Array(column.length)
  const rests = new Float64Array(column.length)
  const forms = new CommonForm()
  const changedForms = new CommonForm()
  let hasRests = false

  // One loop does it all, because reading scattered Dates takes most of the time
  for (let index = 0; index < column.length; index++) {
    const date = column[index] as Date
    if (isMissing(date)) {
      times[index] = Number.NaN
      continue
    }
    const form = typeof date === 'object' ? Mark.getForm(date) : undefined
    if (form === undefined && !types.isDate(date)) return null

    const rest = Mark.getRest(date)
    times[index] = date.getTime()
    rests[index] = rest
    hasRests ||= rest !== 0
    if (form === undefined) continue
    if (Number.isNaN(rest)) changedForms.add(form)
    else forms.add(form)
  }

  const form = forms.value ?? Mark.getForm(column) ?? changedForms.value
  return { times, mark: form === undefined ? null : `${form};${hasRests ? formatRests(rests) : ''}` }
}

/** Finds the form that holds all the times of a column: their finest unit, and UTC if their zones differ. */
class CommonForm {
  #lastForm: string | undefined
  #zone: string | undefined
  #unitIndex = 0

  get value(): string | undefined {
    return this.#zone === undefined ? undefined : `${this.#zone}|${UNITS[this.#unitIndex]}`
  }

  add(form: string): void {
    if (form === this.#lastForm) return
    this.#lastForm = form
    const [zone, unit = DEFAULT_UNIT] = form.split('|')
    this.#zone = this.#zone === undefined || this.#zone === zone ? zone : 'UTC'
    this.#unitIndex = Math.max(this.#unitIndex, UNITS.indexOf(unit))
  }
}
