import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { capability, Datagram } from '../../../src/index.ts'
import { runCode } from '../../helpers/child.ts'
import { Random } from '../../helpers/random.ts'
import { skipWithout } from '../../helpers/skip.ts'
import { closeAll, open } from '../../sockets/ends.ts'
import { withoutExpectedReports } from './expected-reports.ts'
import * as zmtp from './zmtp.ts'

const SEED = 20_260
const COUNT = 400

describe(`draft sockets under hostile input (seed ${SEED}):`, function () {
  this.timeout(180_000)
  before(function () {
    if (!capability.draft) skipWithout(this, 'draft sockets in libzmq')
  })

  afterEach(closeAll)

  for (const kind of ['Server', 'Client', 'Radio', 'Dish', 'Gather', 'Scatter', 'Peer', 'Channel'])
    it(`${kind} accepts no attacker, and other sockets keep working`, async () => {
      const env = { SINGLE: JSON.stringify({ seed: SEED, count: COUNT, kinds: [kind] }) }
      const { stdout, ...end } = await runCode("import '$test/system/attacks/victims/single.ts'", { env })
      assert.deepEqual([end.code, end.signal, withoutExpectedReports(end.stderr)], [0, null, ''])
      const insiders = ['CURVE', 'PLAIN']
      assert.deepEqual(JSON.parse(stdout), { done: COUNT, leaks: [], breaches: [], insiders, answers: true })
    })

  it('a Datagram accepts any bytes from any sender', async () => {
    const random = new Random(SEED)
    const datagram = open(new Datagram())
    const port = Number((await datagram.bind('udp://127.0.0.1:*')).split(':').at(-1))
    const peer = createSocket('udp4')
    for (let count = 0; count < COUNT; count++) {
      const size = random.pick(0, 1, 2, 64, 300, 9000)
      const bytes = random.chance(30) ? zmtp.greeting('NULL') : random.bytes(size)
      await new Promise((resolve) => peer.send(bytes, port, '127.0.0.1', resolve))
      datagram.tryReceive()
    }
    const again = setInterval(() => peer.send('honest', port, '127.0.0.1'), 100)
    for await (const [, data] of datagram) if (String(data) === 'honest') break
    clearInterval(again)
    peer.close()
  })
})
