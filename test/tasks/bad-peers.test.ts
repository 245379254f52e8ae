import assert from 'node:assert/strict'
import { Dispatcher, TaskWorker } from '../../src/index.ts'
import { Forwarder } from '../helpers/forwarder.ts'
import { describePatched } from '../helpers/patched.ts'
import { collectWarnings } from '../helpers/warnings.ts'
import { Bed, echo, failureOf, RawWorker, range } from './bed.ts'

/** Invalid replies to a batch of one task, and the problem that each refusal names. */
const INVALID_REPLIES: [text: string, problem: RegExp][] = [
  ['', /is not a JSON object/],
  ['{"results":[1]}', /has no "id"/],
  ['{"id":ID,"results":[1],"bytes":-1}', /"bytes" that is not a number of bytes/],
  ['{"id":ID}', /has no array "results"/],
  ['{"id":ID,"results":[1,2]}', /answers 2 tasks, although its batch has 1/],
  ['{"id":ID,"results":[{"$bytes":0}]}', /refers to a frame/],
  ['{"id":ID,"results":[],"error":"failed"}', /"error" that is not an object/],
  ['{"id":ID,"results":[1],"slots":1001}', /"slots" that is not an integer from 0 to 1000/],
]

describePatched('a Dispatcher with bad peers', () => {
  for (const [text, problem] of INVALID_REPLIES)
    it(`refuses a worker that replies '${text}', and repeats its task`, async () => {
      await using bed = new Bed()
      const bad = bed.connectRaw()
      const result = bed.tasks.run('task')
      await bad.join()
      const { id } = await bad.receive()
      const warnings = await collectWarnings(async () => {
        await bad.socket.send(text.replace('ID', JSON.stringify(id)))
        const { end, error } = await bad.receive()
        assert.equal(end, true)
        assert.match(JSON.stringify(error).replaceAll('\\', ''), problem)
      })
      assert.deepEqual(
        warnings.map(({ code }) => code),
        ['CZMQ_INVALID_REPLY'],
      )
      assert.match(String(warnings[0]), problem)

      await bad.socket.sendJson({ id, results: ['too late'] })
      bed.serve(echo)
      assert.equal(await result, 'task')
    })

  it('refuses a worker of another version by name', async () => {
    await using bed = new Bed()
    const newer = bed.connectRaw()
    const [warning] = await collectWarnings(async () => {
      await newer.join({ version: 2 })
      assert.match(
        JSON.stringify(await newer.receive()),
        /"end":true.*version 2 of the protocol, instead of 1/,
      )
    })
    assert.match(String(warning), /refused the worker at 127\.0\.0\.1, .* version 2/)
  })

  it('fails only the task whose result has an integer that would be rounded', async () => {
    await using bed = new Bed<string, unknown>()
    const raw = bed.connectRaw()
    const results = [
      '1',
      '{"ids":[2,-1800000000123456789]}',
      '"a 1800000000123456789"',
      '1800000000000000000',
    ]
    const outcomes = Array.fromAsync(bed.tasks.map(results).settled())
    await raw.join()
    for (const _ of results) {
      const { id, tasks } = await raw.receive()
      await raw.socket.send(`{"id":"${id}","results":[${tasks}]}`)
    }
    const [small, long, text, round] = (await outcomes).map((each) =>
      'value' in each ? each.value : each.reason,
    )
    assert.deepEqual([small, text, round], [1, 'a 1800000000123456789', 1.8e18])
    assert.match(String(long), /Task 1 failed .* integer -1800000000123456789, .* Send it as a string$/)
  })

  it("keeps the digits of an error's fields, and ignores details of another type", async () => {
    await using bed = new Bed()
    const raw = bed.connectRaw()
    const failure = failureOf(bed.tasks.run(1))
    await raw.join({ name: 7, process: [] })
    const { id } = await raw.receive()
    const fields = '{"id":1800000000123456789,"toString":1,"__proto__":{"polluted":true}}'
    await raw.socket.send(
      `{"id":"${id}","results":[],"error":{"fields":${fields},"cause":1,"errors":[null]}}`,
    )
    const { cause, peer } = await failure
    assert.deepEqual({ ...cause }, { name: 'Error', id: '1800000000123456789', errors: [] })
    assert.deepEqual(
      [String(cause), cause.polluted, cause.cause, peer.name],
      ['Error', undefined, undefined, null],
    )
  })

  it("cuts a worker's long name, and escapes its control characters in messages", async () => {
    await using bed = new Bed()
    const raw = bed.connectRaw()
    const failure = failureOf(bed.tasks.run(1))
    const name = 'a\n\u001b[2J%s'.padEnd(200, 'x')
    await raw.join({ name: name + 'y'.repeat(10_000) })
    await raw.socket.sendJson({ id: (await raw.receive()).id, results: [], error: { message: 'no' } })
    const { message, peer } = await failure
    assert.equal(peer.name, name)
    assert.match(message, /^The task failed in the worker a\\n\\u001b\[2J%sx+ at 127\.0\.0\.1: no$/)
  })

  it('sends an empty order before a long text, which resets the timer for heartbeats', async () => {
    await using bed = new Bed()
    const raw = bed.connectRaw()
    const result = bed.tasks.run('x'.repeat(300_000))
    await raw.join()
    assert.deepEqual(await raw.receive(), { id: null, tasks: [] })
    await raw.socket.sendJson({ id: (await raw.receive()).id, results: [1] })
    assert.equal(await result, 1)
  })

  it('gives strays no task, and does not warn of them', async () => {
    await using bed = new Bed()
    const warnings = await collectWarnings(async () => {
      const strays = ['READY', '', 'null', '{"id":"1","results":[7],"slots":9}', null].map(async (text) => {
        const stray = bed.connectRaw()
        await stray.receive()
        if (text !== null) await stray.socket.send(text)
        return stray
      })
      const greeted = await Promise.all(strays)
      bed.serve(echo)
      assert.deepEqual(await Array.fromAsync(bed.tasks.map(range(500))), range(500))
      await bed.tasks.end()
      for (const stray of greeted) assert.deepEqual((await stray.receive()).tasks, [])
    })
    assert.deepEqual(warnings, [])
  })

  it("ignores a reply for another worker's batch", async () => {
    await using bed = new Bed()
    const [honest, forger] = [bed.connectRaw(), bed.connectRaw()]
    const results = [bed.tasks.run('first')]
    await honest.join()
    const { id } = await honest.receive()
    results.push(bed.tasks.run('second'))
    await forger.join()
    const own = await forger.receive()
    await forger.socket.sendJson({ id, results: ['forged'] })
    await forger.socket.sendJson({ id: own.id, results: ['own'] })
    await results[1]
    await honest.socket.sendJson({ id, results: ['honest'] })
    assert.deepEqual(await Promise.all(results), ['honest', 'own'])
  })

  it('ends its workers although a message was lost with another', async () => {
    await using bed = new Bed<Buffer, number>()
    const [link, lost] = [new Forwarder(bed.address), new RawWorker()]
    try {
      const first = bed.tasks.run(Buffer.of(1))
      lost.socket.connect(await link.start())
      await lost.join()
      const [head] = await lost.socket.receive()
      const { id } = JSON.parse(String(head)) as { id: string }
      // It is sent as soon as the first task has its result, and is too large for the system's buffers
      const large = bed.tasks.run(Buffer.alloc(2 ** 24))
      await lost.socket.sendJson({ id, results: [1] })
      await first
      link.cut()

      const workers = range(3).map(() => bed.serve(({ length }) => length).serving)
      assert.equal(await large, 2 ** 24)
      await bed.tasks.waitForPeers(3)
      await Promise.all([bed.tasks.end(), ...workers])
    } finally {
      lost.socket.close()
      link.close()
    }
  })

  for (const side of ['dispatcher', 'worker'])
    it(`keeps batches of small values below the ${side}'s maxMessageSize`, async () => {
      const limitOf = (name: string) => ({ maxMessageSize: name === side ? 10_000 : -1 })
      await using bed = new Bed<string, string>(undefined, new Dispatcher(limitOf('dispatcher')))
      const items = range(500).map((n) => `${n}`.padEnd(300, '€'))
      const started: string[] = []
      const record = (item: string): string => {
        started.push(item)
        return item
      }
      const { serving } = bed.serve(record, {}, new TaskWorker(limitOf('worker')))
      assert.deepEqual(await Promise.race([Array.fromAsync(bed.tasks.map(items)), serving]), items)
      assert.deepEqual(started, items)
    })

  it('fails only the task whose result exceeds maxMessageSize', async () => {
    await using bed = new Bed<number, string>(undefined, new Dispatcher({ maxMessageSize: 10_000 }))
    bed.serve((n) => 'x'.repeat(n === 30 ? 20_000 : 1))
    const outcomes = await Array.fromAsync(bed.tasks.map(range(60)).settled())
    const failed = outcomes.filter((each) => each.status === 'rejected')
    assert.deepEqual(
      failed.map(({ index }) => index),
      [30],
    )
    assert.match(String(failed[0]?.reason), /Task 30 is not repeated again.*maxMessageSize/)
  })
})
