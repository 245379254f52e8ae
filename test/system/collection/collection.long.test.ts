import assert from 'node:assert/strict'
import { type Outcome, runChild } from '../../helpers/child.ts'

/** The growth of the child's resources since the first round. */
interface Report {
  result: unknown
  live: number
  descriptors: number
  threads: number
  rss: number
  /** The longest event loop stall of the best round, in milliseconds. */
  longestTurn: number
}

const MEBIBYTE = 2 ** 20

async function collect(scenario: string, rounds: number): Promise<Report> {
  const outcome = await runChild('test/system/collection/children/collection.ts', {
    args: [scenario, String(rounds)],
    execArgv: ['--expose-gc'],
    deadline: 170_000,
  })
  assertClean(outcome)
  const report = JSON.parse(outcome.stdout) as Report
  assert.equal(report.live, 0, 'handles')
  assert.ok(report.descriptors <= 0, `${report.descriptors} descriptors more`)
  assert.ok(report.threads <= 0, `${report.threads} threads more`)
  return report
}

function assertClean({ code, signal, stderr }: Outcome): void {
  assert.deepEqual({ code, signal, stderr }, { code: 0, signal: null, stderr: '' })
}

describe('the garbage collector', function () {
  this.timeout(180_000)
  it('frees 4000 contexts with sockets without leaking descriptors, threads or memory', async () => {
    const { rss } = await collect('contexts with sockets', 40)
    assert.ok(rss < 16 * MEBIBYTE, `${rss} bytes more`)
  })

  it('frees 1000 contexts with sockets that were created in one event loop iteration', async () => {
    await collect('many contexts in one turn', 2)
  })

  for (const each of [
    'contexts without sockets',
    'connected sockets',
    'shadows',
    'sockets in the global context',
    'zsocks',
  ]) {
    it(`frees ${each}`, async () => {
      await collect(each, 5)
    })
  }

  it('keeps a context whose sockets are in use', async () => {
    assert.equal((await collect('sockets alone', 2)).result, 'still there')
  })

  it('frees the unreferenced sockets of a context that is in use', async () => {
    assert.equal((await collect('contexts alone', 2)).result, '0 PULL')
  })

  it('keeps a context whose shadow context is in use', async () => {
    assert.equal((await collect('shadows alone', 2)).result, '2 PULL')
  })

  it('frees the port of a bound socket', async () => {
    assert.equal((await collect('bound ports', 2)).result, true)
  })

  it("does not block the event loop while a collected socket's messages linger", async () => {
    const { longestTurn } = await collect('messages that linger', 6)
    assert.ok(longestTurn < 400, `${longestTurn} ms; the messages linger for 500`)
  })

  it('lets a collected socket deliver its queued messages', async () => {
    assert.equal((await collect('messages that can be delivered', 2)).result, 'last words')
  })

  for (const kept of ['nothing', 'sockets', 'contexts', 'both']) {
    it(`may be running when the process exits with ${kept} in use`, async () => {
      assertClean(
        await runChild('test/system/collection/children/collection-at-exit.ts', {
          args: [kept],
          execArgv: ['--expose-gc'],
        }),
      )
    })
  }
})
