import assert from 'node:assert/strict'
import { decode, encode } from '../../examples/discovery/announcement.ts'
import { Beacon } from '../../src/index.ts'
import { freePort } from '../helpers/port.ts'
import { describeNetwork, enter, makeNetwork, type Network } from '../zbeacon/network.ts'
import { type Outcome, runExample } from './pipeline-process.ts'

const NAMES = ['Ada', 'Bob', 'Eve']
const ON_THIS_MACHINE = ['--interface', '127.0.0.1', '--group', '239.255.7.7']

function runNode(name: string, ...args: string[]): Promise<Outcome> {
  return runExample('discovery/main.ts', [name, '--patience', '50', ...args])
}

/** Asserts that each node has found the two others, and was greeted by both. */
function assertMet(outcomes: Outcome[], endpoints: RegExp): void {
  for (const [index, { code, stdout, stderr }] of outcomes.entries()) {
    const self = NAMES[index]
    assert.deepEqual({ code, stderr }, { code: 0, stderr: '' }, stdout)
    const lines = stdout.trim().split('\n')
    const hellos = NAMES.filter((each) => each !== self).map((each) => `${self}: ${each} says hello`)
    assert.deepEqual(lines.filter((each) => each.endsWith('hello')).sort(), hellos)
    assert.equal(lines.filter((each) => endpoints.test(each)).length, 2, stdout)
    assert.equal(lines.length, 4, stdout)
  }
}

describe('the discovery example', () => {
  it('lets three processes on one machine find each other and talk', async () => {
    const port = String(await freePort('udp'))
    const outcomes = await Promise.all(
      NAMES.map((name) => runNode(name, '--peers', '2', ...ON_THIS_MACHINE, '--port', port)),
    )
    assertMet(outcomes, /: found a node at tcp:\/\/127\.0\.0\.1:\d+$/)
  })

  it('reports a timeout if peers are missing', async () => {
    const args = [...ON_THIS_MACHINE, '--port', String(await freePort('udp')), '--patience', '1']
    const outcome = await runExample('discovery/main.ts', ['Ada', ...args])
    assert.deepEqual(outcome, {
      code: 1,
      signal: null,
      stdout: '',
      stderr: 'Ada: timed out waiting for the other nodes\n',
    })
  })

  it('exits although a node has left before its greeting', async () => {
    const port = await freePort('udp')
    using beacon = new Beacon({ port, interface: '127.0.0.1', group: '239.255.7.7' })
    beacon.publish(encode({ id: Buffer.alloc(16), port: await freePort('tcp') }), { interval: 20 })
    const args = ['Ada', ...ON_THIS_MACHINE, '--port', String(port), '--patience', '2']
    const { code, stdout } = await runExample('discovery/main.ts', args)
    assert.equal(code, 1)
    assert.match(stdout, /^Ada: found a node/)
  })

  it('reports an invalid command line or interface', async () => {
    const usage = await runExample('discovery/main.ts', ['Ada', '--port', '0'])
    assert.deepEqual([usage.code, usage.stdout], [2, ''])
    assert.match(usage.stderr, /^--port must be a whole number/)
    const missing = await runExample('discovery/main.ts', ['Ada', '--interface', 'none such'])
    assert.deepEqual([missing.code, missing.stdout], [1, ''])
    assert.match(missing.stderr, /^ENODEV/)
  })

  it('ignores invalid announcements', () => {
    const id = Buffer.alloc(16, 7)
    const data = encode({ id, port: 49_152 })
    assert.deepEqual(decode(data), { id, port: 49_152 })
    assert.equal(decode(encode({ id, port: 0 })), null)
    for (const junk of [Buffer.alloc(0), Buffer.alloc(22), data.subarray(1), Buffer.concat([data, data])])
      assert.equal(decode(junk), null)
  })
})

describeNetwork('the discovery example in a network', () => {
  let network: Network

  before(() => {
    network = makeNetwork(3)
  })
  after(() => network.remove())

  it('lets processes on three hosts find each other and talk', async () => {
    const running = network.hosts.map((host, index) => {
      const leave = enter(host)
      const outcome = runNode(NAMES[index] ?? '', '--peers', '2')
      leave()
      return outcome
    })
    assertMet(await Promise.all(running), /: found a node at tcp:\/\/10\.77\.0\.[123]:\d+$/)
  })
})
