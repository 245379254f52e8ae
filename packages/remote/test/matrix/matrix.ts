// A matrix of what a call carries (`payloads.ts`), how it ends (`endings.ts`) and which way it takes
// (`ways.ts`). Each cell has its own daemon and client. The cells of one way and ending run together.

import assert from 'node:assert/strict'
import { collectGarbage } from '../../../../test/helpers/gc.ts'
import { until } from '../../../../test/helpers/until.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { useShortReusePeriod } from '../helpers/reuse-period.ts'
import { Cell, SIZE } from './cell.ts'
import { ENDINGS, type Ending, LOST, SUCCESS } from './endings.ts'
import { PAYLOADS, type Payload } from './payloads.ts'
import { NEVER_MS, type Own, type Setup, setUp } from './setup.ts'
import { WAYS, type Way } from './ways.ts'

const FIRST_TIMEOUT_MS = 250

/** Defines a test for each selected pair of a way and an ending. */
export function describeMatrix(isSelected: (way: string, ending: string) => boolean): void {
  for (const [wayName, way] of Object.entries(WAYS))
    describe(`a call ${wayName}`, function () {
      this.timeout(180_000)
      const { also } = useFixtures()
      useShortReusePeriod()
      for (const [endingName, ending] of Object.entries(ENDINGS)) {
        const payloads = Object.entries(PAYLOADS).filter(([, each]) => isPossible(way, each, ending))
        if (payloads.length === 0 || !isSelected(wayName, endingName)) continue
        it(`ends cleanly if ${endingName} (${payloads.length} payloads)`, async () => {
          const cells = await Promise.all(payloads.map(([, each]) => runCell(way, each, ending, also)))
          // The Pyro gateway keeps objects for as long as the session, because Python never releases them
          if (way.gateway !== 'Pyro' && !ending.closesPort) await checkReleased(cells)
          const problems = cells.flatMap((cell, index) =>
            [...cell.problems].map((problem) => `${payloads[index]?.[0]}: ${problem}`),
          )
          assert.deepEqual(problems, [])
        })
      }
    })
}

function isPossible(way: Way, payload: Payload, { appliesTo }: Ending): boolean {
  if (way.gateway && !payload.gateways?.includes(way.gateway)) return false
  return !appliesTo || Boolean(appliesTo(payload, way))
}

/**
 * Runs a cell. If the call is meant to time out during its pause, but times out earlier on a slow machine,
 * the cell runs again with twice the timeout.
 */
async function runCell(way: Way, payload: Payload, ending: Ending, own: Own): Promise<Cell> {
  for (let timeout = ending.timesOut ? FIRST_TIMEOUT_MS : NEVER_MS; ; timeout *= 2) {
    const cell = new Cell(way, payload, ending, timeout)
    try {
      await makeCall(await setUp(cell, own))
      if (ending.timesOut && !cell.isMidway) continue
      judge(cell)
    } catch (error) {
      const inUse = [...cell.inUse].map(({ name }) => name).join(', ')
      cell.problems.add(`${String(error)} (outcome: ${cell.outcome}; in use: ${inUse})`)
    } finally {
      cell.resume()
    }
    return cell
  }
}

async function makeCall(setup: Setup): Promise<void> {
  const { cell, caller } = setup
  const { payload, ending } = cell
  const hasOutcome = (): boolean => cell.outcome !== undefined
  await ending.prepare?.(setup)
  void caller.run()
  if (ending.interrupt || ending.leaves) {
    await until(() => cell.isMidway || (hasOutcome() && !payload.isOneway), { description: 'the pause' })
    await ending.interrupt?.(setup)
    await checkSignals(cell)
  }
  cell.resume()
  await until(hasOutcome, { description: 'the outcome' })
  if (payload.isOneway && !ending.isRefused) await until(() => cell.startCount > 0)
  await until(() => cell.inUse.size === 0, { description: 'everything to be closed' })
}

async function checkSignals(cell: Cell): Promise<void> {
  const { ending, payload, signals } = cell
  // A stall that makes the call time out before its pause can also make its callback time out. The method
  // then ends before the cancellation arrives, and `runCell` runs the cell again
  const hasEndedEarly = (): boolean => ending.timesOut === true && !cell.isMidway && cell.inUse.size === 0
  if (ending.aborts && !payload.isOneway)
    await until(() => signals.every((each) => each.aborted) || hasEndedEarly(), {
      description: "the method's signal",
    })
  else if (ending.outcome === SUCCESS && !ending.hasSpare)
    cell.expect(!signals.some((each) => each.aborted), "the method's signal is aborted")
}

function judge(cell: Cell): void {
  const { payload, ending, stored, startCount, outcome = '' } = cell
  const isExpected = ending.outcome.test(outcome) || (ending.mayBeLost?.(payload) && LOST.test(outcome))
  cell.expect(payload.isOneway || Boolean(isExpected), `the caller gets "${outcome}"`)
  cell.expect(!SUCCESS.test(outcome) || outcome === `ok ${SIZE}`, 'a truncated result looks complete')
  cell.expect(!ending.interrupt || cell.isMidway, 'the call has ended before its pause')
  cell.expect(!ending.isRefused || startCount === 0, 'a refused call was made')
  cell.expect(startCount <= (ending.hasSpare ? 2 : 1), 'the call was made twice')
  if (!payload.upload) return
  cell.expect(
    stored.every((size) => size === SIZE),
    'a truncated upload is stored',
  )
  const isDelivered = payload.isOneway ? ending.outcome === SUCCESS || ending.delivers : SUCCESS.test(outcome)
  if (isDelivered) cell.expect(stored.length === 1, 'the upload is not stored once')
  else if (ending.aborts) cell.expect(stored.length === 0, 'the upload is stored after the call has failed')
}

/**
 * Waits until all functions and objects passed by reference have been garbage-collected. The sessions are
 * still open, so closing them cannot hide a leak.
 */
async function checkReleased(cells: readonly Cell[]): Promise<void> {
  for (const each of cells) each.pinned.length = each.signals.length = 0
  const isReleased = ({ references }: Cell): boolean => references.every((each) => !each.deref())
  if (cells.every(isReleased)) return
  const collectAndCheck = (): boolean => {
    collectGarbage()
    return cells.every(isReleased)
  }
  await until(collectAndCheck, { interval: 300 }).catch(() => {
    for (const each of cells) each.expect(isReleased(each), 'a function or object stays in memory')
  })
}
