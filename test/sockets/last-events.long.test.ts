import assert from 'node:assert/strict'
import { Pull, Push } from '../../src/index.ts'
import { absentPeer } from '../helpers/absent.ts'
import { runCode } from '../helpers/child.ts'
import { describePatched } from '../helpers/patched.ts'
import { freePort } from '../helpers/port.ts'
import { itConcurrently } from '../helpers/together.ts'

/** A service closes its socket at SIGTERM, while a message is queued for an absent peer. */
const exitsAfterEnd = (read: string) => async (): Promise<void> => {
  const { code, stdout, stderr } = await runCode(`import { Push } from '$src/index.ts'
    const push = new Push()
    ${read}
    push.connect('${absentPeer()}')
    await push.send('line')
    process.once('SIGTERM', () => push.close())
    process.kill(process.pid, 'SIGTERM')`)
  assert.deepEqual([code, stdout], [1, 'end\n'], stderr)
  assert.match(stderr, /queued messages were discarded/)
}

describePatched('the events of a closed socket that still lingers', function () {
  this.timeout(180_000)
  itConcurrently({
    'end for a listener, and do not block the exit': exitsAfterEnd(
      "push.events.on('peer:join', () => {}).once('end', ({ type }) => console.log(type))",
    ),
    'end for a loop, and do not block the exit': exitsAfterEnd(
      'void Array.fromAsync(push.events).then((events) => console.log(events.at(-1).type))',
    ),
    'continue while the process runs': async () => {
      const address = `tcp://127.0.0.1:${await freePort('tcp')}`
      using pull = new Pull()
      const push = new Push({ reconnectInterval: 500 })
      const seen: string[] = []
      const reading = (async () => {
        for await (const { type } of push.events) {
          seen.push(type)
          if (seen.filter((each) => each === 'connect:retry').length === 4 && !pull.lastEndpoint)
            pull.bindSync(address)
        }
      })()
      push.connect(address)
      await push.send('line')
      push.close()
      assert.equal(String(await pull.receive()), 'line')
      await reading
      assert.deepEqual([seen.includes('connect'), seen.at(-1)], [true, 'end'])
    },
  })
})
