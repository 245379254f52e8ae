import assert from 'node:assert/strict'
import { until } from '../../../../test/helpers/until.ts'
import type { DaemonOptions } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { HELLO, type Message, sendAndLeave } from '../helpers/leaving-client.ts'
import { TRANSPORTS } from '../helpers/transports.ts'

const LOG = { interface: 'com.foo.log' }
const CALLBACK = { $: 'ref', v: { function: 1 } }

/** Returns a one-way batch, as a client sends for a one-way call before it is connected. */
function batchOf(id: number, ...args: unknown[]): Message {
  return ['BATCH', { ...LOG, id, oneway: true, calls: [{ method: 'add', args }] }]
}

describe('the batches of a client that has left', () => {
  const { daemon: start } = useFixtures()

  /** Resolves to the lines that a service gets from the messages, and from a one-way call behind them. */
  async function listLines(
    options: Partial<DaemonOptions>,
    messages: Message[],
    opening: Message[] = [HELLO],
  ): Promise<string[]> {
    const daemon = await start({ ...options, linger: 600_000 })
    const lines: string[] = []
    const listeners: unknown[] = []
    daemon.provide('com.foo.log', {
      add: (line: string) => void lines.push(line),
      listen: (listener: unknown) => void listeners.push(listener),
    })

    // The reply to the PING fails, so the daemon knows that the client has left
    const last: Message = ['CAST', { ...LOG, method: 'add', args: ['last'] }]
    await sendAndLeave(daemon, [['PING', { id: 99 }], ...messages, last, ['BYE', {}]], { opening })
    await until(() => daemon.statistics.sessions === 0)
    return lines
  }

  for (const { name, options } of TRANSPORTS) {
    it(`run once each if they are one-way (${name})`, async () => {
      const repeated: Message = ['BATCH', { ...batchOf(2, 'second')[1], again: true }]
      const messages = [batchOf(1, 'first'), batchOf(2, 'second'), repeated]
      assert.deepEqual(await listLines(options, messages), ['first', 'second', 'last'])
    })

    it(`are refused if they are two-way (${name})`, async () => {
      const twoWay: Message = ['BATCH', { ...batchOf(2, 'second')[1], oneway: false }]
      const messages = [batchOf(1, 'first'), twoWay, batchOf(3, 'third')]
      assert.deepEqual(await listLines(options, messages), ['first'])
    })

    it(`are refused if they pass a callback (${name})`, async () => {
      const messages = [batchOf(1, 'first'), batchOf(2, 'second', CALLBACK)]
      assert.deepEqual(await listLines(options, messages), ['first'])
    })

    it(`are refused if the service has a listener of that client (${name})`, async () => {
      const listen: Message = ['CALL', { ...LOG, id: 1, method: 'listen', args: [CALLBACK] }]
      assert.deepEqual(await listLines(options, [batchOf(2, 'first')], [HELLO, listen]), [])
    })
  }
})
