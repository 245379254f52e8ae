// After `end`, the connection must outlast the close: a peer with an unpatched libzmq drops its unread input at a reset.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'
import { Pull } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'
import { isLinux } from '../helpers/linux.ts'
import { describePatched } from '../helpers/patched.ts'
import { itConcurrently } from '../helpers/together.ts'

const CHAT_INTERVAL_MS = 250
const LINE_COUNT = 1200
const PING = Buffer.from('\x04\x07\x04PING\0\0', 'latin1')

/** The greeting of ZMTP 3.1 without security, and the command READY. */
function createHandshake(properties: Record<string, string>): Buffer {
  const greeting = '\xff\0\0\0\0\0\0\0\0\x7f\x03\x01NULL'.padEnd(64, '\0')
  const encode = ([name, value]: [string, string]) =>
    `${String.fromCharCode(name.length)}${name}\0\0\0${String.fromCharCode(value.length)}${value}`
  const ready = `\x05READY${Object.entries(properties).map(encode).join('')}`
  return Buffer.from(`${greeting}\x04${String.fromCharCode(ready.length)}${ready}`, 'latin1')
}

/**
 * Runs a sender, whose peer keeps sending heartbeats for a while after `end` has resolved, and only then closes its
 * side. Its writes fail if the sender has closed the connection.
 */
async function outlastsPeer(
  properties: Record<string, string>,
  chatMs: number,
  code: string,
): Promise<string> {
  await using server = createServer({ allowHalfOpen: true })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const hasEnded = Promise.withResolvers<void>()
  const outcome = runCode(
    `import { Dealer, Push } from '$src/index.ts'
    const address = 'tcp://127.0.0.1:${(server.address() as AddressInfo).port}'
    ${code}`,
    { onOutput: () => hasEnded.resolve() },
  )

  const [peer] = (await once(server, 'connection')) as [Socket]
  const errors: Error[] = []
  peer.on('error', (error) => errors.push(error)).resume()
  peer.write(createHandshake(properties))
  await Promise.race([hasEnded.promise, outcome])
  for (let time = 0; time < chatMs; time += CHAT_INTERVAL_MS) {
    peer.write(PING)
    await pause(CHAT_INTERVAL_MS)
  }
  peer.end()

  const { code: exitCode, stderr } = await outcome
  assert.deepEqual([errors, exitCode], [[], 0], stderr)
  return stderr
}

if (isLinux)
  describePatched('after end, a connection stays open while its peer sends,', function () {
    this.timeout(180_000)
    itConcurrently({
      'even with a linger of 0': async () => {
        const code = `const client = new Dealer({ linger: 0 })
          client.connect(address)
          await client.send('report')
          await client.end()
          console.log('ended')`
        assert.doesNotMatch(await outlastsPeer({ 'Socket-Type': 'ROUTER' }, 1500, code), /lost/)
      },
      'even if it has carried only the mark': async () => {
        const code = `const push = new Push({ linger: 0 })
          push.connect(address)
          await push.end()
          console.log('ended')`
        await outlastsPeer({ 'Socket-Type': 'PULL', 'X-Wants-End': '1' }, 1500, code)
      },
      'even beyond the limit of an exit after a signal': async () => {
        const code = `const client = new Dealer()
          client.connect(address)
          await client.send('report')
          const work = setInterval(() => {}, 1000)
          process.once('SIGTERM', async () => {
            await client.end()
            clearInterval(work)
            console.log('ended')
          })
          process.kill(process.pid, 'SIGTERM')`
        const stderr = await outlastsPeer({ 'Socket-Type': 'ROUTER' }, 13_000, code)
        assert.doesNotMatch(stderr, /lost/)
        assert.match(stderr, /waiting for a peer to read.* To limit the wait, pass a timeout to end\./)
      },
    })
  })

/** Runs a sender whose collector is stuck with a full queue, and has heartbeats. The collector then gets every line. */
const leavesStuckCollector = (options: string, ending: string) => async (): Promise<void> => {
  using collector = new Pull({ heartbeatInterval: 250, heartbeatTimeout: 60_000 })
  const { code, stderr } = await runCode(`import { Push } from '$src/index.ts'
    const lines = new Push(${options})
    lines.connect('${await collector.bind('tcp://127.0.0.1:*')}')
    await lines.sendMany(Array(${LINE_COUNT}).fill('line'))
    ${ending}`)
  assert.equal(code, 0, stderr)
  assert.match(stderr, /^czmq: messages may be lost: all bytes had reached the peer's system/m)
  for (let count = 0; count < LINE_COUNT; count++) await collector.receive({ timeout: 60_000 })
}

if (isLinux)
  describePatched("end's timeout also limits the wait at exit,", function () {
    this.timeout(180_000)
    itConcurrently({
      'in a normal exit': leavesStuckCollector('{ linger: 0 }', 'await lines.end({ timeout: 5000 })'),
      'after SIGTERM': leavesStuckCollector(
        '',
        `const work = setInterval(() => {}, 1000)
        process.once('SIGTERM', () => lines.end({ timeout: 5000 }).then(() => clearInterval(work)))
        process.kill(process.pid, 'SIGTERM')`,
      ),
    })
  })
