import assert from 'node:assert/strict'
import { Pair, Pull } from '../../src/index.ts'
import { type Outcome, runCode } from '../helpers/child.ts'
import { temporaryFolder } from '../helpers/folder.ts'
import { ABSENT_PEER_LINE, matchLoss } from '../helpers/losses.ts'
import { describePatched } from '../helpers/patched.ts'
import { itConcurrently } from '../helpers/together.ts'

const COUNT = 300
const SLOW = { receiveHighWaterMark: 1, receiveBufferSize: 65_536, linger: 0 }
const PRELUDE = `
  import { Pair, Push, zsock, zstr } from '$src/index.ts'
  const TASKS = Array(${COUNT}).fill('x'.repeat(50_000))\n`
const SUCCESS = { code: 0, stderr: '' }

/** Runs a sender that prints its address, to which `reader` connects. `isWaiting` resolves once exit waits. */
function runSender(reader: Pull, code: string): { outcome: Promise<Outcome>; isWaiting: Promise<void> } {
  const waiting = Promise.withResolvers<void>()
  const outcome = runCode(PRELUDE + code, {
    onOutput: (stdout) => reader.connect(stdout.trim()),
    onStart: (child) => child.stderr?.once('data', () => waiting.resolve()).once('end', waiting.resolve),
  })
  return { outcome, isWaiting: waiting.promise }
}

function unbindAfterTasks(socket: string, ending: string): string {
  return `const sender = ${socket}
    const address = await sender.bind('tcp://127.0.0.1:*')
    console.log(address)
    await sender.sendMany(TASKS)
    await sender.unbind(address)
    ${ending}`
}

async function assertWaitsForReader(code: string): Promise<void> {
  using reader = new Pull(SLOW)
  const { outcome, isWaiting } = runSender(reader, code)
  await isWaiting
  for (let count = 0; count < COUNT; count++) await reader.receive()
  const { code: exitCode, stderr } = await outcome
  assert.match(stderr, /^(czmq: waiting for .*\n)+$/)
  assert.equal(exitCode, 0)
}

/** Runs a Pair that unbinds. Its peer reads only once the queue is discarded. */
async function runPair(ending: string): Promise<Outcome> {
  using reader = new Pair(SLOW)
  const code = `while (sender.writable) await new Promise((resolve) => setTimeout(resolve, 5))
    console.log('unbound')
    ${ending}`
  return await runCode(PRELUDE + unbindAfterTasks('new Pair()', code), {
    onOutput(stdout) {
      if (stdout.includes('unbound')) void reader.consume(() => {})
      else reader.connect(stdout.trim())
    },
  })
}

async function endingOf(outcome: Promise<Outcome>): Promise<{ code: number | null; stderr: string }> {
  const { code, stderr } = await outcome
  return { code, stderr }
}

describePatched('exit after unbind or disconnect', function () {
  this.timeout(120_000)
  itConcurrently({
    'waits for a slow reader': () => assertWaitsForReader(unbindAfterTasks('new Push()', '')),

    'waits for a slow reader of the namespaces, beyond their linger': () =>
      assertWaitsForReader(`
        const sender = zsock.newPush('@tcp://127.0.0.1:0')
        console.log(zsock.lastEndpoint(sender))
        for (const each of TASKS) zstr.send(sender, each)
        zsock.unbind(sender, zsock.lastEndpoint(sender))`),

    async 'does not wait with an earlier linger of 0'() {
      using reader = new Pull(SLOW)
      const { outcome } = runSender(reader, unbindAfterTasks('new Push({ linger: 0 })', ''))
      assert.deepEqual(await endingOf(outcome), SUCCESS)
    },

    async 'does not wait after end has timed out'() {
      using reader = new Pull(SLOW)
      const ending = 'await sender.end({ timeout: 50 }).catch(() => {})'
      assert.deepEqual(
        await endingOf(runSender(reader, unbindAfterTasks('new Push()', ending)).outcome),
        SUCCESS,
      )
    },

    async 'fails if the reader leaves'() {
      using reader = new Pull(SLOW)
      const { outcome, isWaiting } = runSender(reader, unbindAfterTasks('new Push()', ''))
      await isWaiting
      reader.close()
      const { code, stderr } = await outcome
      assert.match(stderr, /discarded, because their connection ended/)
      assert.equal(code, 1)
    },

    async 'fails if a Pair has discarded its queue'() {
      const { code, stderr } = await runPair('')
      assert.match(stderr, matchLoss('unbind or disconnect'))
      assert.equal(code, 1)
    },

    async 'does not fail if end has reported that'() {
      const { code, stdout, stderr } = await runPair(
        'await sender.end().catch(({ code }) => console.log(code))',
      )
      assert.match(stdout, /unbound\nECONNRESET\n$/)
      assert.deepEqual({ code, stderr }, SUCCESS)
    },

    async 'fails if the namespaces have disconnected from an absent peer, and keeps their other queues'() {
      const folder = `ipc://${temporaryFolder()}`
      const { code, stdout, stderr } = await runCode(`${PRELUDE}
        const sender = zsock.newPush('>${folder}/absent')
        zstr.send(sender, 'lost')
        zsock.connect(sender, '${folder}/late')
        zsock.disconnect(sender, '${folder}/absent')
        zstr.send(sender, 'kept')
        // This outlasts the default linger
        await new Promise((resolve) => setTimeout(resolve, 6000))
        console.log(zstr.recv(zsock.newPull('@${folder}/late')))`)
      assert.match(stderr, ABSENT_PEER_LINE)
      assert.deepEqual({ code, stdout }, { code: 1, stdout: 'kept\n' })
    },

    async 'is silent if the namespaces have chosen a linger of 0, or had nothing queued'() {
      const folder = `ipc://${temporaryFolder()}`
      const outcome = runCode(`${PRELUDE}
        const [lossy, idle] = [zsock.newPush('>${folder}/absent'), zsock.newPush('>${folder}/absent')]
        zsock.setLinger(lossy, 0)
        zstr.send(lossy, 'lost')
        for (const each of [lossy, idle]) zsock.disconnect(each, '${folder}/absent')`)
      assert.deepEqual(await endingOf(outcome), SUCCESS)
    },
  })
})
