// Sends invalid messages to a daemon, and reads no replies. Usage: `garbage.ts ADDRESS`.
// Prints `done` when everything is sent, and then runs until it is killed.

import { Dealer } from 'czmq'
import { Random } from '../../../../test/helpers/random.ts'
import { COMMANDS } from '../../src/protocol/messages.ts'

const [, , address = ''] = process.argv
const random = new Random(20_260_101)
const pickRandom = <Item>(list: readonly Item[]): Item => list[random.below(list.length)] as Item

const FIELDS = [
  'id',
  'method',
  'interface',
  'args',
  'object',
  'on',
  'refs',
  'seq',
  'credit',
  'from',
  'calls',
  'version',
  'session_id',
  'ack',
  'again',
  'extensions',
  'ttl',
  'stream',
  'values',
  '__proto__',
]
const VALUES = [
  '1',
  '-1',
  'null',
  '"x"',
  '[]',
  '{}',
  '{"$":"ref","v":{"yours":1}}',
  '{"$":"bin","v":[9,"Buffer"]}',
  '{"$":"__proto__"}',
  '1e400',
  '[[[[]]]]',
]

/** Connects a socket that buffers almost none of the replies. */
function connectWithoutReading(): Dealer {
  const dealer = new Dealer({ linger: -1, receiveHighWaterMark: 1 })
  dealer.connect(address)
  return dealer
}

function createGarbage(): (string | Buffer)[] {
  const header = `{${Array.from({ length: random.below(6) }, () => `"${pickRandom(FIELDS)}":${pickRandom(VALUES)}`)}}`
  const text = random.below(10) ? header : header.slice(random.below(header.length))
  const frames = [random.below(20) ? '' : 'x', pickRandom([...COMMANDS, 'X', '']), text]
  return random.below(8) ? frames : [...frames, Buffer.from([random.below(256)])]
}

const sessionPeer = connectWithoutReading()
await sessionPeer.send(['', 'HELLO', '{"version":"2.0"}'])
for (let each = 0; each < 5000; each++) await sessionPeer.send(createGarbage())

// The error reply repeats the long interface name
const sessionlessPeer = connectWithoutReading()
const invalidCall = JSON.stringify({ interface: 'x'.repeat(20_000), method: 'm', args: {}, version: '1.0' })
for (let each = 0; each < 1500; each++) await sessionlessPeer.send(['', 'CALL', invalidCall])

const pageRequester = connectWithoutReading()
const page = { interface: 'com.foo.faults', method: 'page', args: [100_000], version: '1.0' }
for (let each = 0; each < 3000; each++) await pageRequester.send(['', 'CALL', JSON.stringify(page)])

console.log('done')
setInterval(() => undefined, 60_000)
