import assert from 'node:assert/strict'
import { Pull } from '../../src/index.ts'
import { absentPeer } from '../helpers/absent.ts'
import { runCode } from '../helpers/child.ts'
import { isLinux } from '../helpers/linux.ts'
import { describePatched } from '../helpers/patched.ts'
import { itConcurrently } from '../helpers/together.ts'

/** Resolves to the first output on stderr of a program that waits, and kills the program. */
async function readFirstLine(code: string): Promise<string> {
  const { stderr } = await runCode(
    `import { Dealer, Push, toWritable, zsock, zstr } from '$src/index.ts'\n${code}`,
    {
      onStart: (child) => child.stderr?.once('data', () => child.kill('SIGKILL')),
    },
  )
  return stderr
}

/** A program sends to a Pull that does not read. */
const namesStalledPeer = (send: (address: string) => string) => async (): Promise<void> => {
  using pull = new Pull({ receiveHighWaterMark: 1, receiveBufferSize: 8192 })
  const address = await pull.bind('tcp://127.0.0.1:*')
  const line = await readFirstLine(send(address))
  assert.ok(line.includes(`They are from a Push to ${address}, which must read`), line)
}

const sendWithClass = (count: number) => (address: string) =>
  `const push = new Push({ sendBufferSize: 200_000 }); push.connect('${address}')
  await push.waitForPeers(1)
  await push.sendMany(Array(${count}).fill('x'.repeat(10_000)))`

if (isLinux)
  describePatched('a wait without a limit', function () {
    this.timeout(180_000)
    itConcurrently({
      'at exit names the socket that has messages for an absent peer': async () => {
        const line = await readFirstLine(`const [busy, idle] = [new Dealer(), new Push()]
          for (const each of [busy, idle]) each.connect('${absentPeer()}')
          await busy.send('request')`)
        assert.ok(line.includes(`They are from a Dealer to ${absentPeer()}, which is not connected.`), line)
        assert.match(line, /set linger: 0/)
      },
      'in end names an absent address beside a connected one': async () => {
        using pull = new Pull()
        const line = await readFirstLine(`const push = new Push()
          push.connect('${await pull.bind('tcp://127.0.0.1:*')}')
          push.connect('${absentPeer()}')
          await push.sendMany(['one', 'two'])
          await push.end()`)
        assert.match(line, /CZMQ_ABSENT_PEER.*Push\.end is waiting/)
        assert.ok(line.includes(`no peer is connected at ${absentPeer()}.`), line)
      },
      'in send is announced only for a socket without a peer': async () => {
        using pull = new Pull({ receiveHighWaterMark: 1, receiveBufferSize: 8192 })
        const line =
          await readFirstLine(`const [served, limited, lonely] = [new Push(), new Push(), new Dealer()]
          served.connect('${await pull.bind('tcp://127.0.0.1:*')}')
          await served.waitForPeers(1)
          void served.sendMany(Array(5000).fill('x'.repeat(10_000)))
          void limited.send('task', { timeout: 170_000 })
          await limited.waitForPeers(1, { timeout: 2000 }).catch(() => {})
          await lonely.send('task')`)
        assert.match(line, /CZMQ_ABSENT_PEER.*Dealer\.send is waiting, but no peer is connected/)
      },
      'in waitForPeers names the address and the peers so far': async () => {
        using pull = new Pull()
        const address = await pull.bind('tcp://127.0.0.1:*')
        const line = await readFirstLine(`const [limited, push] = [new Dealer(), new Push()]
          void limited.waitForPeers(1, { timeout: 170_000 })
          push.connect('${address}')
          await push.waitForPeers(2)`)
        assert.ok(
          line.includes(`[CZMQ_ABSENT_PEER] CzmqWarning: Push (connecting to ${address}) has 1 of 2 peers`),
          line,
        )
      },
      'at exit is named although the program listens to events': async () => {
        const line = await readFirstLine(`const push = new Push()
          push.events.on('disconnect', () => {})
          push.connect('${absentPeer()}')
          await push.send('task')
          push.close()`)
        assert.match(line, /^czmq: waiting for queued messages/)
      },
      'in a stream is announced, too': async () => {
        const line = await readFirstLine("toWritable(new Push()).write('task')")
        assert.match(line, /CZMQ_ABSENT_PEER.*Push\.send is waiting/)
      },
      'names a peer that does not read the queue': namesStalledPeer(sendWithClass(200)),
      "names a peer that does not read the system's buffer": namesStalledPeer(sendWithClass(10)),
      'names the peer of a zsock': namesStalledPeer(
        (address) => `const push = zsock.newPush('${address}')
          for (let count = 0; count < 900; count++) zstr.send(push, 'x'.repeat(10_000))`,
      ),
    })
  })
