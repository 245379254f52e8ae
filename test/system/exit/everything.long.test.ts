import assert from 'node:assert/strict'
import { runChild } from '../../helpers/child.ts'

/**
 * One ending of a process that has beacons, gossip, proxies, reactors, polls, events, stores and agents at
 * once.
 */

interface Case {
  situation: 'everything else, idle' | 'everything else, busy'
  place: string
  ending: string
  listener?: true
  code: number | null
  /** Whether only `npm test -- runtimes` runs it. */
  long?: true
}

const IS_FULL_RUN = process.env.CZMQ_TEST_EXITS !== undefined

const idle = 'everything else, idle'
const busy = 'everything else, busy'
const cases: Case[] = [
  { situation: idle, place: 'the main thread', ending: 'a natural end', code: 0 },
  { situation: idle, place: 'a worker', ending: 'process.exit', code: 7, long: true },
  { situation: idle, place: 'a worker that exits', ending: 'a natural end', code: 0, long: true },
  { situation: busy, place: 'the main thread', ending: 'process.exit', code: 7, long: true },
  { situation: busy, place: 'the main thread', ending: 'an uncaught exception', code: 1 },
  { situation: busy, place: 'the main thread', ending: 'a signal', code: null, long: true },
  { situation: busy, place: 'the main thread', ending: 'a signal', listener: true, code: 5 },
  { situation: busy, place: 'a worker', ending: 'process.exit', code: 7 },
  { situation: busy, place: 'a worker', ending: 'a signal', code: null, long: true },
  { situation: busy, place: 'a worker that exits', ending: 'a natural end', code: 0 },
  { situation: busy, place: 'a terminated worker', ending: 'a natural end', code: 0 },
]

async function assertEnds({ situation, place, ending, listener, code }: Case): Promise<void> {
  const outcome = await runChild('test/helpers/children/sockets-exit.ts', {
    args: [situation, ending, place],
    ...(listener && { env: { LISTENER: '1' } }),
    onOutput: (stdout, child) => {
      if (ending === 'a signal' && stdout === 'ready\n') child.kill('SIGINT')
    },
  })
  const { stderr, ...rest } = outcome
  const stdout = listener ? 'ready\nlistener\n' : 'ready\n'
  assert.deepEqual(rest, { code, signal: code === null ? 'SIGINT' : null, stdout }, stderr)
  assert.match(stderr, code === 1 ? /Error: boom\n(?: {4}at .*\n)+\nNode\.js .*\n$/ : /^$/)
}

describe('a process that uses every asynchronous class', function () {
  this.timeout(180_000)
  for (const each of cases.filter(({ long }) => IS_FULL_RUN || !long)) {
    const how = `${each.ending}${each.listener ? ' that is listened to' : ''}`
    it(`exits normally: ${each.situation}, in ${each.place}, by ${how}`, () => assertEnds(each))
  }

  it('stays alive while calls are pending', async () => {
    const { signal, stdout } = await runChild('test/helpers/children/sockets-exit.ts', {
      args: [busy, 'a natural end', 'the main thread'],
      onOutput: (_, child) => setTimeout(() => child.kill('SIGKILL'), 700),
    })
    assert.deepEqual([signal, stdout], ['SIGKILL', 'ready\n'])
  })
})
