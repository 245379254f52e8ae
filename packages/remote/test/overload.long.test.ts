import assert from 'node:assert/strict'
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { Worker } from 'node:worker_threads'
import { Request } from 'czmq'
import { call, type RemoteError } from '../src/index.ts'
import { block } from './helpers/block.ts'
import { opened } from './helpers/opened.ts'
import { TRANSPORTS } from './helpers/transports.ts'

interface Busy {
  hold(): void
  save(data: Uint8Array | number): number
  work(): number
  saved(): number
}

/** A daemon in a thread of its own. `hold` blocks it until the gate is opened. */
const PROGRAM = `const { parentPort, workerData: { gate, transport } } = require('node:worker_threads')
  const options = transport === 'libzmq' ? { context: require('czmq').context } : {}
  require('@czmq/remote').Daemon.start({ address: 'tcp://127.0.0.1:*', ...options }).then((daemon) => {
    let saved = 0
    daemon.provide('test.busy', {
      hold() { parentPort.postMessage('held'); Atomics.wait(gate, 0, 0, 60000) },
      save: (data) => ++saved,
      echo: (text) => text,
      work() { Atomics.wait(gate, 1, 0, 10); return ++saved },
      saved: () => saved,
    })
    parentPort.postMessage(daemon.address)
  })`

for (const { name, options } of TRANSPORTS)
  describe(`a busy service (${name})`, () => {
    const { also, context } = opened()

    async function start() {
      const gate = new Int32Array(new SharedArrayBuffer(8))
      const worker = new Worker(PROGRAM, { eval: true, execArgv: [], workerData: { gate, transport: name } })
      also({ close: () => worker.terminate() })
      const [address] = (await once(worker, 'message')) as [string]
      const busy = context(options).connect<Busy>(address, 'test.busy')
      await busy.saved()
      const hold = async (): Promise<() => PromiseLike<void>> => {
        const holding = busy.hold()
        await once(worker, 'message')
        return () => {
          Atomics.store(gate, 0, 1)
          Atomics.notify(gate, 0)
          return holding
        }
      }
      return { address, busy, hold }
    }

    for (const [what, count, data] of [
      ['large', 12, new Uint8Array(400_000)],
      ['many', 2000, 1],
    ] as const)
      it(`makes no call that has timed out meanwhile: ${what}`, async () => {
        const { busy, hold } = await start()
        const release = await hold()
        const calls = Array.from({ length: count }, () => call(busy, { timeout: 300 }).save(data))
        await Promise.all(calls.map((each) => assert.rejects(async () => each, { name: 'Timeout' })))
        // The system has to pass the CANCELs on, which the client cannot see
        await sleep(500)
        await release()
        assert.equal(await busy.saved(), 0)
      })

    it('counts deadlines from arrival, also if the caller is too busy to cancel', async () => {
      const { busy } = await start()
      const calls = Promise.allSettled(Array.from({ length: 200 }, () => call(busy, { timeout: 300 }).work()))
      block(2500)
      await calls
      assert.ok((await busy.saved()) < 100)
    })

    it('refuses what it cannot do in time, and completes most of what it does', async () => {
      const { busy } = await start()
      const calls: Promise<string>[] = []
      for (const start = performance.now(); calls.length < 3000; await sleep(5))
        while (calls.length < (performance.now() - start) / 2)
          calls.push(
            call(busy, { timeout: 2500 })
              .work()
              .then(
                () => 'done',
                (error: RemoteError) => error.name,
              ),
          )
      const outcomes = await Promise.all(calls)
      const [done, made] = [outcomes.filter((each) => each === 'done').length, await busy.saved()]
      assert.ok(outcomes.includes('Busy') && done >= 0.8 * made, `${done} of ${made}`)
    })

    it('answers the second request of a REQ that has asked again with the same identity', async () => {
      const { address, hold } = await start()
      const release = await hold()
      const ask = async (text: string): Promise<Request> => {
        const socket = also(new Request({ routingId: 'till', linger: 0 }))
        const greeted = new Promise((resolve) => socket.events.on('handshake', resolve))
        socket.connect(address)
        await socket.send([
          'CALL',
          JSON.stringify({ interface: 'test.busy', method: 'echo', args: { text } }),
        ])
        await greeted
        return socket
      }
      ;(await ask('first')).close()
      const second = await ask('second')
      await release()
      assert.match(String(await second.receive({ timeout: 20_000 })), /second/)
    })
  })
