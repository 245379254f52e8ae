import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Dealer, Pull } from '../../../src/index.ts'
import { runChild } from '../../helpers/child.ts'
import { temporaryFolder } from '../../helpers/folder.ts'
import { describePatched } from '../../helpers/patched.ts'
import { freePort } from '../../helpers/port.ts'
import { itConcurrently } from '../../helpers/together.ts'
import type { Exit, Level, Plan, Type } from './children/ending-outcome.ts'

const ENDINGS = ['close', 'disconnect', 'exit', 'failure', 'failure beside a long linger']
const EXITS: readonly Exit[] = ['normal', 'failure', 'signal', 'terminated worker']
/** Longer than every default limit for an absent peer. */
const PEER_DELAY_MS = 7000

/**
 * The outcome with an absent peer, for each of {@link EXITS}: the exit code, and `discards` if czmq reports a loss.
 * With `waits`, a peer that starts after {@link PEER_DELAY_MS} gets the messages.
 */
const OUTCOMES: [Level[], Type[], (number | null)[], string[]][] = [
  [['class'], ['PUSH'], [null], ['0 waits', '3 discards', '1 discards', '0 waits']],
  [['class'], ['DEALER'], [null], ['0 waits', '3 discards', '0 discards', '0 waits']],
  [['zsocket'], ['PUSH'], [null], ['1 discards', '3 discards', '1 discards', '1 discards']],
  [['zsocket'], ['DEALER'], [null], ['0 discards', '3 discards', '0 discards', '0 discards']],
  [['zsock'], ['PUSH'], [null], ['1 discards', '3 discards', '1 discards', '1 discards']],
  [['zsock'], ['DEALER'], [null], ['0 discards', '3 discards', '0 discards', '0 discards']],
  [
    ['class', 'zsocket', 'zsock'],
    ['PUSH', 'DEALER'],
    [0, 200],
    ['0', '3', '0', '0'],
  ],
  [['class'], ['PUSH', 'DEALER'], [-1], ['0 waits', '3 waits', '0 waits', '0 waits']],
  [['zsocket'], ['PUSH', 'DEALER'], [-1], ['0 waits', '3 waits', '0 waits', '0 waits']],
  [['zsock'], ['PUSH', 'DEALER'], [-1], ['0 waits', '3 waits', '0 waits', '0 waits']],
]

async function findAddress(): Promise<string> {
  return `tcp://127.0.0.1:${await freePort('tcp')}`
}

/** Returns what libzmq has got, by `linger,level,peer,type`. */
async function readOptions(ending: string, file: string): Promise<Map<string, string>> {
  const args = [ending, await findAddress(), file]
  const { code, stderr } = await runChild('test/system/exit/children/ending-options.ts', { args })
  assert.equal(code, ending.startsWith('failure') ? 3 : 0, stderr)
  const lines = readFileSync(file, 'utf8').trim().split('\n')
  return new Map(lines.map((line) => line.split('=') as [string, string]))
}

/** Joins the rows that differ only in one column. */
function joinRows(rows: string[][], column: number): string[][] {
  const groups = Map.groupBy(rows, (row) => row.toSpliced(column, 1).join())
  return [...groups.values()].map((group) =>
    (group[0] ?? []).with(column, group.map((row) => row[column]).join(' ')),
  )
}

async function receiveLate(type: string, address: string): Promise<void> {
  using peer = type === 'PUSH' ? new Pull() : new Dealer()
  await peer.bind(address)
  assert.equal(String(await peer.receive({ timeout: 60_000 })), 'last')
}

async function checkOutcome(plan: Plan, expected: string): Promise<void> {
  const ending = Promise.withResolvers<void>()
  const args = [JSON.stringify(plan)]
  const child = runChild('test/system/exit/children/ending-outcome.ts', {
    args,
    onOutput: () => ending.resolve(),
  })
  await Promise.race([ending.promise, child])

  const waits = expected.endsWith('waits')
  if (waits) {
    const early = await Promise.race([child, new Promise((resolve) => setTimeout(resolve, PEER_DELAY_MS))])
    assert.equal(early, undefined)
    await Promise.all(Object.entries(plan.addresses).map(([type, address]) => receiveLate(type, address)))
  }

  const { code, stderr } = await child
  const report = stderr
    .replaceAll(/^czmq: waiting.*\n/gm, '')
    .replace(
      /^(czmq: queued messages were discarded, because no peer took them.*\n)+(czmq: this process fails.*\n)?$/,
      ' discards',
    )
  assert.equal(`${code}${waits ? ' waits' : ''}${report}`, expected)
}

describePatched('the ending of a socket', function () {
  this.timeout(240_000)

  it('gives libzmq the recorded linger, for each type, API level, linger, peer and kind of exit', async () => {
    const folder = temporaryFolder()
    const columns = await Promise.all(ENDINGS.map((ending) => readOptions(ending, join(folder, ending))))
    const names = [...(columns[0]?.keys() ?? [])]
    const rows = names.map((name) => [
      ...name.split(','),
      ...columns.map((column) => column.get(name) ?? '.'),
    ])
    const table = [3, 2, 1].reduce(joinRows, rows).map((row) => row.join(' | '))
    const allTypes = [...new Set(rows.map((row) => row[3]))].join(' ')

    const recorded = readFileSync(new URL('endings.txt', import.meta.url), 'utf8').split('\n')
    assert.deepEqual(
      table.map((row) => row.replace(allTypes, 'all')),
      recorded.filter((line) => line !== '' && !line.startsWith('#')),
    )
  })

  if (process.platform === 'win32') return
  describe('with a message for an absent peer', () => {
    const cases: Record<string, () => Promise<void>> = {}
    for (const [levels, types, lingers, outcomes] of OUTCOMES)
      for (const [index, exit] of EXITS.entries()) {
        const expected = outcomes[index] ?? ''
        cases[`${levels} ${types}, linger ${lingers.join() || 'default'}, ${exit}: ${expected}`] =
          async () => {
            const addresses: Plan['addresses'] = {}
            for (const type of types) addresses[type] = await findAddress()
            await checkOutcome({ levels, addresses, lingers, exit }, expected)
          }
      }
    itConcurrently(cases)
  })
})
