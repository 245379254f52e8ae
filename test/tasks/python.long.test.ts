// The `serve` of examples/tasks/czmq_tasks.py.

import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { constants } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { Certificate, Context, curveServer, Dispatcher } from '../../src/index.ts'
import { filesOf } from '../docs/blocks.ts'
import { describeWith } from '../helpers/describe-with.ts'
import { describePatched } from '../helpers/patched.ts'
import { Bed, failureOf, range } from './bed.ts'

const PYTHON = '/usr/bin/python3'
const WORKER = join(import.meta.dirname, 'children/worker.py')
const env = { ...process.env, PYTHONPATH: join(import.meta.dirname, '../../examples/tasks') }
const hasPyzmq = spawnSync(PYTHON, ['-c', 'import zmq']).status === 0

function startPython(...args: string[]) {
  const child = spawn(PYTHON, ['-B', ...args], { env, stdio: ['ignore', 'ignore', 'pipe'] })
  const ended = Promise.all([once(child, 'exit'), text(child.stderr)]).then(([[code], stderr]) => ({
    code,
    stderr,
  }))
  return { ended, [Symbol.dispose]: () => void child.kill('SIGKILL') }
}

describePatched('tasks in Python', () =>
  describeWith('python3-zmq', hasPyzmq, 'serve', () => {
    it('returns JSON and bytes, and ends with its dispatcher', async () => {
      await using bed = new Bed()
      using worker = startPython(WORKER, bed.address)
      const items = range(2000).map((n) => ({
        n,
        text: '€\0\uD800',
        data: [Buffer.alloc(n % 50, n), null, 0.5],
      }))
      assert.deepEqual(await bed.tasks.map(items).toArray(), items)
      assert.partialDeepStrictEqual(bed.tasks.status.workers, [{ name: 'python', done: 2000 }])
      await bed.tasks.end()
      assert.deepEqual(await worker.ended, { code: 0, stderr: '' })
    })

    it("runs the guide's worker", async () => {
      await using bed = new Bed()
      const source = filesOf('tasks.md').get('worker.py') ?? assert.fail()
      using worker = startPython('-c', source.replace('tcp://127.0.0.1:5557', bed.address))
      assert.deepEqual(await bed.tasks.map([1, 2, 3]).toArray(), [1, 4, 9])
      await bed.tasks.end()
      assert.deepEqual(await worker.ended, { code: 0, stderr: '' })
    })

    it('fails only the task whose result would arrive changed', async () => {
      await using bed = new Bed<object>()
      using _ = startPython(WORKER, bed.address)
      const items = ['nan', 'date', 'keys', 'reserved', 'long'].flatMap((invalid) => [
        ...range(100).map((n) => ({ data: Buffer.of(n) })),
        { invalid },
      ])
      for await (const outcome of bed.tasks.map(items).settled())
        if ('invalid' in outcome.item)
          assert.match(String('reason' in outcome && outcome.reason), /failed in the worker python/)
        else assert.deepEqual('value' in outcome && outcome.value, outcome.item)
    })

    it('reports the fields and causes of an exception, if they fit into a reply', async () => {
      await using bed = new Bed(undefined, new Dispatcher({ maxMessageSize: 40_000 }))
      using _ = startPython(WORKER, bed.address)
      const { cause } = await failureOf(bed.tasks.run({ raise: 1 }))
      assert.deepEqual([cause.name, cause.account], ['QuotaError', '1152921504606846977'])
      assert.deepEqual([cause.cause.name, cause.cause.code], ['FileNotFoundError', 'ENOENT'])
      assert.match(String(cause.stack), /worker\.py", line \d+, in handle/)
      await assert.rejects(bed.tasks.run({ raise: 50_000 }), {
        code: 'ERR_CZMQ_TASK',
        message: /over quota$/,
      })
    })

    it('delivers a large result at SIGTERM, and begins no further task', async () => {
      await using bed = new Bed<object, { length: number } | 'by Node'>()
      using worker = startPython(WORKER, bed.address)
      const results = bed.tasks.map([{ leave: 30e6 }, {}]).toArray()
      assert.deepEqual(await worker.ended, { code: 0, stderr: '' })
      bed.serve(() => 'by Node')
      const [large, next] = await results
      assert.deepEqual([large?.length, next], [30e6, 'by Node'])
    })

    it('lets SIGTERM end a process that the handler has forked', async () => {
      await using bed = new Bed()
      using _ = startPython(WORKER, bed.address)
      assert.equal(await bed.tasks.run({ fork: true }), -constants.signals.SIGTERM)
    })

    it('raises an exception if its key is refused', async () => {
      const certificate = Certificate.generate()
      using context = new Context()
      using tasks = new Dispatcher({ context })
      curveServer(tasks, { certificate, allow: [Certificate.generate().publicKey] })
      using worker = startPython(WORKER, await tasks.bind('tcp://127.0.0.1:*'), certificate.publicKey)
      assert.match(
        (await worker.ended).stderr,
        /PermissionError: The dispatcher has refused this worker's key/,
      )
    })

    for (const [call, message] of [
      ['serve(socket, None)', /TypeError: The handler must be a function/],
      ["serve(socket, len, name='x' * 201)", /ValueError: The name must be a string of 1 to 200/],
      ['serve(socket, len)', /ValueError: .* Connect it before you call serve/],
    ] as const)
      it(`refuses the call ${call}`, async () => {
        const prelude = 'import zmq; from czmq_tasks import serve; socket = zmq.Context().socket(zmq.DEALER)'
        using worker = startPython('-c', `${prelude}; ${call}`)
        assert.match((await worker.ended).stderr, message)
      })
  }),
)
