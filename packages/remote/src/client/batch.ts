// Records calls of a proxy, sends them in one message, and returns their results. `session/batch.ts` executes
// them at the peer.

import { decodeCallError } from '../protocol/error-codec.ts'
import { copyArguments } from '../session/argument-copy.ts'
import { releaseReceived } from '../session/references/received-references.ts'
import { sendBatch } from '../session/traced-calls.ts'
import { createRecorder, getBinding, onewayBindings } from './proxy.ts'
import type { Overloaded, Received, Signatures } from './remote-types.ts'

/** The recorder of a batch. Its methods return placeholders for their results. */
type BatchRecorder<T> = {
  [Name in keyof T]: T[Name] extends (...args: never) => unknown ? RecordedCall<Signatures<T[Name]>> : never
}

type RecordedCall<All> = Overloaded<{
  [Index in keyof All]: All[Index] extends [infer Args extends unknown[], infer Result]
    ? (...args: Args) => { readonly result: Awaited<Result> }
    : never
}>

type BatchResults<List extends readonly { readonly result: unknown }[]> = {
  -readonly [Index in keyof List]: Received<List[Index]['result']>
}

/** The outcome of one call in {@link batchSettled}. */
export type Settled = PromiseSettledResult<unknown>

interface BatchOutcome {
  value?: unknown
  failure?: { own?: unknown } | null
}

const CALL_INDEX = Symbol('callIndex')

/** What a call returns while a batch is being recorded. It holds the call's position in the batch. */
interface Placeholder {
  readonly [CALL_INDEX]: number
}

/**
 * Sends many calls in one message. They are executed in order. Resolves to the results of the calls in the
 * array that the function returns.
 *
 * @example
 * ```ts
 * const [a, b] = await batch(stock, (each) => [each.price('A'), each.price('B')])
 * ```
 * With `oneway(stock)`, no results are reported: the batch resolves when the service has received it.
 *
 * @throws {@link RemoteError} (rejects with) the error of the first call that fails, even if it is not in the
 *   array; later calls are skipped. TypeError, before anything is sent, if the array contains anything other
 *   than calls of this batch.
 */
export async function batch<T extends object, const List extends readonly { readonly result: unknown }[]>(
  proxy: T,
  record: (recorder: BatchRecorder<T>) => List,
): Promise<BatchResults<List>> {
  const { entries, listed } = await recordAndSend(proxy, record as never, true)
  const failed = entries.find((each) => each.failure !== undefined)
  releaseUnlisted(entries, failed ? [] : listed)
  if (failed) throw decodeFailure(failed)
  return listed.map((index) => entries[index]?.value) as never
}

/** Like {@link batch}, but executes all calls, and reports the outcome of each call in the array. */
export async function batchSettled<T extends object>(
  proxy: T,
  record: (recorder: BatchRecorder<T>) => readonly { readonly result: unknown }[],
): Promise<Settled[]> {
  const { entries, listed } = await recordAndSend(proxy, record as never, false)
  releaseUnlisted(entries, listed)
  return listed.map((index) => toSettled(entries[index] ?? {}))
}

/**
 * Releases the references in each result whose index is not in `listed`, because the caller never receives
 * those results.
 */
function releaseUnlisted(entries: readonly BatchOutcome[], listed: readonly number[]): void {
  if (listed.length === entries.length && listed.every((index, position) => index === position)) return
  const indexes = new Set(listed)
  releaseReceived(entries.map(({ value }, index) => (indexes.has(index) ? undefined : value)))
}

function toSettled(entry: BatchOutcome): Settled {
  if (entry.failure !== undefined) return { status: 'rejected', reason: decodeFailure(entry) }
  return { status: 'fulfilled', value: entry.value }
}

/**
 * Runs `record` to collect the calls of a batch, and sends them. Resolves to the outcomes of all calls
 * (`entries`), and the indexes of the calls in the array that `record` returned (`listed`).
 */
async function recordAndSend(
  proxy: object,
  record: (recorder: object) => unknown,
  stop: boolean,
): Promise<{ entries: readonly BatchOutcome[]; listed: readonly number[] }> {
  const oneway = onewayBindings.get(proxy)
  const { route, options } = oneway ?? getBinding(proxy)

  const calls: { method: string; args: unknown[] }[] = []
  const placeholders: Placeholder[] = []
  const list = record(
    createRecorder(route, (method, args) => {
      const placeholder = { [CALL_INDEX]: calls.push({ method, args: copyArguments(args) }) - 1 }
      placeholders.push(placeholder)
      return placeholder
    }),
  )
  const listed = findCallIndexes(list, placeholders)
  if (calls.length === 0) return { entries: [], listed }

  const outcomes = await sendBatch(route, { calls, stop }, oneway ? { ...options, oneway: true } : options)
  // Calls that were skipped have no entry
  const entryOf = (index: number): BatchOutcome =>
    (outcomes as readonly BatchOutcome[])[index] ?? { failure: null }
  return { entries: calls.map((_, index) => (oneway ? {} : entryOf(index))), listed }
}

function findCallIndexes(list: unknown, placeholders: readonly Placeholder[]): number[] {
  if (!Array.isArray(list)) throw new TypeError('The function of a batch must return an array of its calls')
  return Array.from(list, (each: Partial<Placeholder> | null | undefined) => {
    const index = each?.[CALL_INDEX]
    if (index === undefined || placeholders[index] !== each)
      throw new TypeError('The array of a batch contains a value that is not one of its calls')
    return index
  })
}

function decodeFailure({ failure }: BatchOutcome): Error {
  return decodeCallError(failure ?? {}, (data) => data)
}
