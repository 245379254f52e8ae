import assert from 'node:assert/strict'
import { Dealer, Pair, Publisher, Pull, Reply, Request, Subscriber } from '../../src/index.ts'
import { freePort } from '../helpers/port.ts'
import { describeIf } from '../helpers/skip.ts'
import { itConcurrently } from '../helpers/together.ts'
import { hasAddon } from '../helpers/tools.ts'
import { until } from '../helpers/until.ts'
import { czmq, killRunningCommands } from './command.ts'

/**
 * Tests every combination of a sending subcommand, a way in which its input ends, and a behaviour of its
 * peer. The exit status must match the messages that arrived.
 */

const SENDERS = {
  push: () => new Pull(),
  'send --type pair': () => new Pair(),
  'pub --wait 1': () => new Subscriber(),
  'dealer --count 0': () => new Dealer(),
  'router --count 0 --wait 1': () => new Dealer({ routingId: 'peer' }),
  req: () => new Reply(),
  rep: () => new Request(),
}
const ENDINGS = ['is complete', 'has an invalid line', 'is cut by a signal'] as const
const PEERS = ['reads', 'is absent', 'has the wrong type'] as const
const TEXTS = ['one', 'two', 'three']

type Sender = keyof typeof SENDERS

async function readInto(arrived: string[], socket: ReturnType<(typeof SENDERS)[Sender]>): Promise<void> {
  if (socket instanceof Subscriber) socket.subscribe()
  try {
    for (;;) {
      if (socket instanceof Request) await socket.send('next')
      arrived.push(String(await socket.receive()))
      if (socket instanceof Reply) await socket.send('done')
    }
  } catch (error) {
    if (!socket.closed) throw error
  }
}

async function run(
  sender: Sender,
  ending: (typeof ENDINGS)[number],
  peer: (typeof PEERS)[number],
): Promise<void> {
  const address = `tcp://127.0.0.1:${await freePort('tcp')}`
  using reader = Object.assign(SENDERS[sender](), { linger: 0 })
  using wrong = new Publisher({ linger: 0 })
  let hasDisconnected = false
  reader.events.on('disconnect', () => {
    hasDisconnected = true
  })
  if (peer !== 'is absent') await (peer === 'reads' ? reader : wrong).bind(address)
  const arrived: string[] = []
  void readInto(arrived, reader)

  const timeout = peer === 'reads' || ending === 'is cut by a signal' ? '1m' : '200ms'
  const command = czmq(...sender.split(' '), `>${address}`, '--json', '--verbose', '--timeout', timeout)
  const toLine = (text: string): string =>
    JSON.stringify(sender.startsWith('router') ? ['peer', text] : [text])
  const lines = `${TEXTS.map(toLine).join('\n')}\n`
  if (ending === 'is cut by a signal') {
    command.child.stdin.write(lines + toLine('cut'))
    await (peer === 'reads'
      ? until(() => arrived.length === TEXTS.length)
      : command.prints(/connect/, 'stderr'))
    // Close stdin too, because in a pipeline Ctrl-C also kills the process that writes to it
    command.child.kill('SIGINT')
    command.child.stdin.destroy()
  } else command.input(ending === 'is complete' ? lines : `${lines}oops\n${lines}`)

  const { code, signal, stderr } = await command.ended()
  if (peer === 'reads') await until(() => hasDisconnected && arrived.length >= TEXTS.length)
  reader.events.close()
  assert.deepEqual(arrived, peer === 'reads' ? TEXTS : [])
  // A failed handshake may end the command before the signal does
  if (ending === 'is cut by a signal' && !(peer === 'has the wrong type' && code === 1))
    return assert.equal(signal, 'SIGINT', stderr)
  assert.equal(code, peer === 'reads' && ending === 'is complete' ? 0 : 1, stderr)
  if (peer === 'reads') assert.doesNotMatch(stderr, /lost/)
  else assert.match(stderr, /timed out|handshake failed/)
  if (peer === 'reads' && ending === 'has an invalid line') assert.match(stderr, /line 4: not JSON/)
  if (peer === 'is absent' && /^(push|send|dealer)/.test(sender))
    assert.match(stderr, /up to 3 messages may be lost/)
}

for (const sender of Object.keys(SENDERS) as Sender[])
  describeIf('the addon on Linux or macOS', hasAddon && process.platform !== 'win32')(
    `czmq ${sender}`,
    function () {
      this.timeout(120_000)
      after(killRunningCommands)
      const cases = ENDINGS.flatMap((ending) =>
        PEERS.map((peer) => [
          `has the right status if its input ${ending}, and its peer ${peer}`,
          () => run(sender, ending, peer),
        ]),
      )
      itConcurrently(Object.fromEntries(cases))
    },
  )
