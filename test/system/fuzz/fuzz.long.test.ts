import assert from 'node:assert/strict'
import { itIf } from '../../helpers/skip.ts'
import { canMakeNetworks } from '../../zbeacon/network.ts'
import { listProblems, type Report, runTask } from './campaign.ts'
import { ADDRESS_OPERATIONS, BLOCKING_OPERATIONS, SKIPPED_OPERATIONS } from './exceptions.ts'
import { handles, objects } from './objects.ts'
import { CLASSES, namespaceNames, selectOperations } from './plan.ts'
import { classes, namespaces, operations } from './surface.ts'
import type { Task } from './task.ts'

/** Milliseconds after which a run counts as hung, even on a busy machine. */
const DEADLINE_MS = 400_000
const SEED = 20_260
/** The share of operations that must accept a call. The others need draft sockets, or very specific arguments. */
const MIN_ACCEPTED_PERCENT = 60

async function assertSurvives(task: Omit<Task, 'trace'>): Promise<Report> {
  const report = await runTask(task)
  assert.deepEqual(listProblems(task, report), [])
  return report
}

async function tryEachArgument(selection: Pick<Task, 'only' | 'some'>): Promise<void> {
  const names = selectOperations(selection.only).map(({ name }) => name)
  const { tally } = await assertSurvives({
    plan: 'each',
    seed: SEED,
    first: 0,
    last: names.length,
    stride: 1,
    milliseconds: DEADLINE_MS,
    ...selection,
  })
  assert.deepEqual(
    names.filter((name) => !(name in tally.outcomes)),
    [],
    'every operation was tried',
  )
  const accepted = names.filter((name) => tally.outcomes[name]?.[0]).length
  assert.ok(
    accepted * 100 >= names.length * MIN_ACCEPTED_PERCENT,
    `${accepted} of ${names.length} operations accepted a call`,
  )
}

describe('every export, with hostile arguments,', function () {
  this.timeout(2 * DEADLINE_MS)

  for (const name of [...namespaceNames(), 'Beacon']) {
    const define = itIf('network namespaces', name !== 'zbeacon' || canMakeNetworks)
    define(`returns or throws an error with a code for each value of each argument of ${name}`, () =>
      tryEachArgument({ only: name }),
    )
  }

  // All values would take minutes, because many of these calls start a thread or open a connection
  it('returns or throws an error with a code (classes, sampled arguments)', () =>
    tryEachArgument({ only: CLASSES, some: 2 }))

  it('refuses invalid arguments before they reach C', async () => {
    const task = {
      plan: 'raw',
      seed: SEED,
      some: 4,
      first: 0,
      last: 10_000,
      stride: 1,
      milliseconds: DEADLINE_MS,
    } as const
    const { tally } = await assertSurvives(task)
    assert.ok(tally.cases > 1000, `${tally.cases} functions`)
  })

  it('survives random sequences of calls', async () => {
    const task = {
      plan: 'random',
      seed: SEED,
      first: 0,
      last: 300,
      stride: 1,
      milliseconds: DEADLINE_MS,
    } as const
    const { tally } = await assertSurvives(task)
    assert.equal(tally.cases, 300)
  })
})

describe('the fuzzer', () => {
  it('covers every operation except the listed ones, which all exist', () => {
    const known = new Map(operations().map((each) => [each.name, each]))
    for (const name of Object.keys(SKIPPED_OPERATIONS)) assert.ok(known.has(name), name)
    for (const [name, parameter] of Object.entries({ ...ADDRESS_OPERATIONS, ...BLOCKING_OPERATIONS })) {
      assert.ok(known.get(name)?.parameters.includes(parameter), `${name}, ${parameter}`)
    }
    assert.equal(selectOperations().length, known.size - Object.keys(SKIPPED_OPERATIONS).length)
    assert.equal(known.size, operations().length, 'names are unique')
  })

  it('has a sample object for each namespace and class', () => {
    const missing = [...namespaces().keys()].filter(
      (name) => !(name in handles) && !['zactor', 'zthread'].includes(name),
    )
    assert.deepEqual(missing, [])
    const unknown = [...classes()].filter(([name, each]) => !(name in objects) && !isSocketClass(each))
    assert.deepEqual(
      unknown.map(([name]) => name),
      [],
    )
  })
})

function isSocketClass(value: object): boolean {
  return Object.getPrototypeOf(value) === classes().get('Socket')
}
