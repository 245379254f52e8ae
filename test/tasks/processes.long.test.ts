import assert from 'node:assert/strict'
import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { Dispatcher, TaskWorker } from '../../src/index.ts'
import { filesOf } from '../docs/blocks.ts'
import { program, runCode } from '../helpers/child.ts'
import { describePatched, isPatched } from '../helpers/patched.ts'
import { freePort } from '../helpers/port.ts'
import { describeIf } from '../helpers/skip.ts'
import { EVENT_LOOPS } from '../helpers/tools.ts'
import { itOnUnix } from '../helpers/unix.ts'
import { until } from '../helpers/until.ts'
import { Bed, echo, range } from './bed.ts'

const PRELUDE = `
  import { Dispatcher, TaskWorker } from '$src/index.ts'
  const block = (ms) => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)
`

function startThread(address: string, handler: string): Worker {
  const source = program(`${PRELUDE}
    const worker = new TaskWorker()
    worker.connect('${address}')
    await worker.serve(${handler})`)
  return new Worker(new URL(`data:text/javascript,${encodeURIComponent(source)}`))
}

describePatched('tasks in processes and threads', () => {
  for (const loop of EVENT_LOOPS)
    it(`let the process exit only when no task is open, with the event loop ${loop}`, async () => {
      const outcome = await runCode(
        `${PRELUDE}
        const tasks = new Dispatcher()
        const address = await tasks.bind('tcp://127.0.0.1:*')
        const stop = new AbortController()
        setTimeout(() => {
          const worker = new TaskWorker()
          worker.connect(address)
          void worker.serve((n) => n * 10, { signal: stop.signal })
        }, 100).unref()
        console.log(await Array.fromAsync(tasks.map([1, 2])))
        stop.abort()`,
        { env: { CZMQ_EVENT_LOOP: loop } },
      )
      assert.deepEqual(outcome, { code: 0, signal: null, stdout: '[ 10, 20 ]\n', stderr: '' })
    })

  it('warn after 10 s without a worker, unless they have a timeout or a worker is leaving', async () => {
    const start = (call: string) =>
      runCode(`${PRELUDE}
        const tasks = new Dispatcher()
        const [worker, stop] = [new TaskWorker(), new AbortController()]
        const address = await tasks.bind('tcp://127.0.0.1:*')
        const serve = (handler) => (worker.connect(address), worker.serve(handler, { signal: stop.signal }))
        const later = () => new Promise((resolve) => setTimeout(resolve, 11_000))
        ${call}
        await tasks.end()`)
    const outcomes = await Promise.all([
      start("process.once('warning', () => serve(() => 1)); await tasks.run(1)"),
      start('later().then(() => serve(() => 1)); await tasks.run(1, { timeout: 60_000 })'),
      start('serve(() => (stop.abort(), later())); await tasks.run(1)'),
    ])
    assert.deepEqual(
      outcomes.map(({ code }) => code),
      [0, 0, 0],
    )
    assert.match(outcomes[0].stderr, /CZMQ_ABSENT_PEER.*has tasks, but no worker/)
    assert.deepEqual([outcomes[1].stderr, outcomes[2].stderr], ['', ''])
  })

  for (const concurrency of [1, 8])
    itOnUnix(`do not begin after SIGTERM, although they block (concurrency: ${concurrency})`, async () => {
      await using bed = new Bed()
      const results = Array.fromAsync(bed.tasks.map(range(20)))
      const outcome = await runCode(`${PRELUDE}
        const [worker, stop] = [new TaskWorker(), new AbortController()]
        process.on('SIGTERM', () => stop.abort())
        worker.connect('${bed.address}')
        const handler = (n) => (console.log(n), process.kill(process.pid), block(200), n)
        await worker.serve(handler, { concurrency: ${concurrency}, signal: stop.signal })`)
      assert.deepEqual(outcome, { code: 0, signal: null, stdout: '0\n', stderr: '' })
      bed.serve(echo)
      assert.deepEqual(await results, range(20))
    })

  itOnUnix('are repeated if their worker is frozen, but not if it only blocks', async () => {
    await using bed = new Bed(undefined, new Dispatcher({ heartbeatInterval: 100, heartbeatTimeout: 3000 }))
    let child: ChildProcess | undefined
    const outcome = runCode(
      `${PRELUDE}
      const worker = new TaskWorker()
      worker.connect('${bed.address}')
      await worker.serve((task) => (task === 'block' ? block(5000) : process.kill(process.pid, 'SIGSTOP'), 'by the child'))`,
      {
        onStart: (started) => {
          child = started
        },
      },
    )
    try {
      const results = Array.fromAsync(bed.tasks.map(['block', 'freeze']))
      const [peer] = await bed.tasks.waitForPeers(1)
      await until(() => bed.tasks.peers[0]?.id !== peer?.id)
      bed.serve(() => 'repeated')
      assert.deepEqual(await results, ['by the child', 'repeated'])
    } finally {
      child?.kill('SIGKILL')
      await outcome
    }
  })

  it('run in threads over inproc, and are repeated if a thread exits', async () => {
    await using bed = new Bed('inproc://tasks-in-threads')
    const results = Array.fromAsync(bed.tasks.map(range(1000)))
    await once(startThread(bed.address, '(n) => (n === 500 ? process.exit() : n)'), 'exit')
    const exit = once(startThread(bed.address, '(n) => n'), 'exit')
    assert.deepEqual(await results, range(1000))
    await bed.tasks.end()
    assert.deepEqual(await exit, [0])
  })

  it('lose their slot 5 s after their signal was aborted, with a warning', async () => {
    const start = (wait: string) =>
      runCode(`${PRELUDE}
        import { setTimeout as sleep } from 'node:timers/promises'
        const [tasks, worker] = [new Dispatcher(), new TaskWorker()]
        worker.connect(await tasks.bind('tcp://127.0.0.1:*'))
        const stop = new AbortController()
        const serving = worker.serve((task, { signal }) => (task === 'stuck' ? (stop.abort(), ${wait}) : task))
        await tasks.run('stuck', { signal: stop.signal }).catch(() => {})
        console.log(await tasks.run('next'))
        await Promise.all([tasks.end(), serving])`)
    const [ignoring, heeding] = await Promise.all([
      start('new Promise(() => {})'),
      start('sleep(600_000, 0, { signal })'),
    ])
    assert.deepEqual([ignoring.code, ignoring.stdout], [0, 'next\n'])
    assert.match(ignoring.stderr, /CZMQ_IGNORED_SIGNAL.*Pass the signal/)
    assert.deepEqual(heeding, { code: 0, signal: null, stdout: 'next\n', stderr: '' })
  })

  it('are not blamed for the crash that another thread of their process causes', async function () {
    // It starts five processes in turn
    this.timeout(300_000)
    await using bed = new Bed<string, string>()
    const source = program(`${PRELUDE}
      const worker = new TaskWorker()
      worker.connect('${bed.address}')
      await worker.serve((task) => (task === 'poison' ? (block(200), process.kill(process.pid, 9)) : block(600), task))`)
    const threads = `import { Worker } from 'node:worker_threads'
      for (const _ of [1, 2]) new Worker(new URL(${JSON.stringify(`data:text/javascript,${encodeURIComponent(source)}`)}))`
    const supervise = async (): Promise<void> => {
      for (let code: number | null = null; code !== 0;) ({ code } = await runCode(threads))
    }
    const supervising = supervise()

    await until(() => bed.tasks.status.slots === 2)
    const outcomes = await Array.fromAsync(bed.tasks.map(['innocent', 'poison']).settled())
    await until(() => bed.tasks.status.slots === 2)
    await Promise.all([bed.tasks.end(), supervising])
    assert.deepEqual(
      outcomes.map(({ status }) => status),
      ['fulfilled', 'rejected'],
    )
  })

  itOnUnix("answer requests in the guide's service, whose worker outlives it", async () => {
    const [address, port] = [`tcp://127.0.0.1:${await freePort('tcp')}`, await freePort('tcp')]
    const source = (filesOf('tasks.md').get('service.js') ?? assert.fail())
      .replace("'czmq'", "'$src/index.ts'")
      .replace('8080', String(port))
      .replace('tcp://127.0.0.1:5557', address)
    const started = Promise.withResolvers<ChildProcess>()
    const outcome = runCode(`${source}server.once('listening', () => console.log('ready'))`, {
      onOutput: (_, child) => started.resolve(child),
    })
    using worker = new TaskWorker<number, number>()
    worker.connect(address)
    void worker.serve((number) => number ** 2)

    const child = await started.promise
    try {
      assert.equal(await (await fetch(`http://127.0.0.1:${port}/7`)).text(), '49')
    } finally {
      child.kill('SIGTERM')
    }
    assert.deepEqual(await outcome, { code: 0, signal: null, stdout: 'ready\n', stderr: '' })
    assert.ok(!worker.closed)
  })

  it('leave no memory behind', async () => {
    const { stdout, stderr } = await runCode(
      `${PRELUDE}
      const [tasks, worker] = [new Dispatcher(), new TaskWorker()]
      worker.connect(await tasks.bind('inproc://memory'))
      const serving = worker.serve((n) => n)
      const heap = () => (gc(), process.memoryUsage().heapUsed)
      const { signal } = new AbortController()
      const runs = []
      let before = 0
      const numbers = (function* () { for (let n = 0; ; n++) yield n })()
      for await (const { item: n } of tasks.map(numbers, { retries: 1 }).settled()) {
        if (n % 50 === 0) runs.push(tasks.run(n, { signal, timeout: 60_000 }))
        // These calls travel without batches, so they would fall ever further behind the map
        if (n % 10_000 === 0) await Promise.all(runs.splice(0))
        if (n === 50_000) before = heap()
        if (n === 400_000) { console.log(heap() - before); break }
      }
      await Promise.all([tasks.end(), serving])`,
      { execArgv: ['--expose-gc'] },
    )
    assert.equal(stderr, '')
    assert.ok(Number.parseInt(stdout, 10) < 3e6, stdout)
  })

  it('leave no memory behind after retries and time limits', async () => {
    const { stdout, stderr } = await runCode(
      `${PRELUDE}
      const [tasks, worker] = [new Dispatcher(), new TaskWorker()]
      worker.connect(await tasks.bind('inproc://memory'))
      const serving = worker.serve(() => { throw new Error('no') }, { concurrency: 10 })
      const run = (_, n) => tasks.run(n, { retries: 1, timeLimit: 600_000, priority: n % 7 })
      const heaps = []
      for (let round = 0; round < 5; round++) {
        await Promise.allSettled(Array.from({ length: 1000 }, run))
        heaps.push((gc(), process.memoryUsage().heapUsed))
      }
      console.log(heaps[4] - heaps[1])
      await Promise.all([tasks.end(), serving])`,
      { execArgv: ['--expose-gc'] },
    )
    assert.equal(stderr, '')
    assert.ok(Number.parseInt(stdout, 10) < 1e6, stdout)
  })
})

describeIf("a system's libzmq", !isPatched)("tasks with a system's libzmq", () => {
  it('are refused by name', () => {
    assert.throws(() => new Dispatcher(), { code: 'ENOTSUP', message: /Dispatcher needs czmq's own libzmq/ })
    assert.throws(() => new TaskWorker(), { code: 'ENOTSUP', message: /TaskWorker needs czmq's own libzmq/ })
  })
})
