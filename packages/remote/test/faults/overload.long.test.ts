import assert from 'node:assert/strict'
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { Worker } from 'node:worker_threads'
import { Request } from 'czmq'
import { call, oneway, type RemoteError } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { Tap } from '../helpers/tap.ts'
import { TRANSPORTS } from '../helpers/transports.ts'

interface Busy {
  hold(): void
  echo(text: string): string
  save(data: Uint8Array | number): number
  work(index?: number): number
  /**
   * Returns the index of each executed `work` call, and the milliseconds that it had left when it started.
   */
  starts(): [index: number, remaining: number][]
  open(): void
  saved(): number
  /** Begins a job that blocks the daemon for `step` milliseconds in each event loop iteration. */
  beginJob(step: number): void
  /** `steps` and `stepsLater` return the number of steps that the job has taken. */
  steps(): number
  stepsLater(): Promise<number>
}

/** A daemon in a worker thread. `hold` blocks it until the gate is opened, and `open` opens the gate. */
const PROGRAM = `const { parentPort, workerData: { gate, transport } } = require('node:worker_threads')
  const options = transport === 'libzmq' ? { context: require('czmq').context } : {}
  const { current, Daemon } = require('@czmq/remote')
  Daemon.start({ address: 'tcp://127.0.0.1:*', heartbeat: { timeout: 60000 }, ...options }).then((daemon) => {
    let [saved, steps] = [0, 0]
    const runJob = (step) => { steps++; Atomics.wait(gate, 1, 0, step); setImmediate(runJob, step) }
    const starts = []
    daemon.provide('test.busy', {
      hold() { parentPort.postMessage('held'); Atomics.wait(gate, 0, 0, 60000) },
      save: (data) => ++saved,
      echo: (text) => text,
      work(index) { starts.push([index, current().remaining]); Atomics.wait(gate, 1, 0, 10); return ++saved },
      starts: () => starts,
      open() { Atomics.store(gate, 0, 1); Atomics.notify(gate, 0) },
      saved: () => saved,
      beginJob: (step) => void setImmediate(runJob, step),
      steps: () => steps,
      stepsLater: () => new Promise((resolve) => setImmediate(() => resolve(steps))),
    })
    parentPort.postMessage(daemon.address)
  })`

for (const { name, options } of TRANSPORTS)
  describe(`a busy service (${name})`, function () {
    this.timeout(180_000)
    const { also, context } = useFixtures()

    async function start(tap?: Tap) {
      const gate = new Int32Array(new SharedArrayBuffer(8))
      const worker = new Worker(PROGRAM, { eval: true, execArgv: [], workerData: { gate, transport: name } })
      also({ close: () => worker.terminate() })
      const [address] = (await once(worker, 'message')) as [string]
      const busy = context(options).connect<Busy>(tap ? await tap.start(address) : address, 'test.busy')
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
      return { address, busy, gate, hold }
    }

    for (const [what, count, data] of [
      ['large', 12, new Uint8Array(400_000)],
      ['many', 600, 1],
    ] as const)
      it(`skips calls that timed out in its queue (${what} calls)`, async () => {
        const tap = also(new Tap())
        const { busy, hold } = await start(tap)
        const release = await hold()
        const calls = Array.from({ length: count }, () => call(busy, { timeout: 300 }).save(data))
        await Promise.all(calls.map((each) => assert.rejects(async () => each, { name: 'Timeout' })))
        oneway(busy).echo('after the CANCELs')
        await tap.untilRead(/after the CANCELs.*\}/, name)
        await release()
        assert.equal(await busy.saved(), 0)
      })

    it("measures each deadline from the call's arrival, even if the caller is too busy to send a cancellation", async () => {
      const { busy, gate } = await start()
      const calls = Promise.allSettled(Array.from({ length: 600 }, () => call(busy, { timeout: 300 }).work()))
      oneway(busy).open()
      assert.notEqual(Atomics.wait(gate, 0, 0, 60_000), 'timed-out')
      await calls
      assert.ok((await busy.saved()) < 600)
    })

    it('sheds calls that it cannot finish in time, and starts the rest well before their deadlines', async () => {
      const { busy } = await start()
      const calls: Promise<string>[] = []
      for (const start = performance.now(); calls.length < 3000; await sleep(5))
        while (calls.length < (performance.now() - start) / 2)
          calls.push(
            call(busy, { timeout: 2500 })
              .work(calls.length)
              .then(
                () => 'done',
                (error: RemoteError) => error.name,
              ),
          )
      const outcomes = await Promise.all(calls)
      assert.ok(outcomes.includes('Busy') && outcomes.includes('done'))
      // Ignore the last calls, which are executed however late they are, because no other calls are waiting
      const made = (await busy.starts()).filter(([index]) => index < 2000)
      const early = made.filter(([, remaining]) => remaining > 1000)
      assert.ok(early.length > 0.8 * made.length, `${early.length} of ${made.length}`)
    })

    for (const [method, step] of [
      ['steps', 60],
      ['stepsLater', 250],
    ] as const)
      it(`keeps up with calls of ${method} while its process does other work in steps of ${step} ms`, async () => {
        const { busy } = await start()
        await busy.beginJob(step)
        const calls: PromiseLike<number>[] = []
        for (const start = performance.now(); calls.length < 400; await sleep(5))
          while (calls.length < Math.min(400, (performance.now() - start) / 5)) calls.push(busy[method]())
        // The calls are made within 2 s. A daemon that falls behind spreads them over more steps
        const stepsAtEnd = new Set(await Promise.all(calls))
        assert.ok(stepsAtEnd.size <= 2000 / step + 10, `the calls were spread over ${stepsAtEnd.size} steps`)
      })

    it('replies to the second request of a REQ socket that retries with the same routing id', async () => {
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
      assert.match(String(await second.receive({ timeout: 60_000 })), /second/)
    })
  })
