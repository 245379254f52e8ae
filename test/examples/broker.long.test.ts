import assert from 'node:assert/strict'
import { endPrograms, start } from './program.ts'

describe('the broker example', () => {
  afterEach(endPrograms)

  it('gives each request exactly one reply or a missing-reply report', async () => {
    const broker = start('broker/broker', 'tcp://127.0.0.1:*', 'tcp://127.0.0.1:*')
    const clientsAt = await broker.line(/clients at (.*)/)
    const workersAt = await broker.line(/workers at (.*)/)
    const bob = start('broker/worker', workersAt, 'Bob', 600_000)
    const impatient = start('broker/client', clientsAt, 2000)
    impatient.say('lost')
    await bob.line(/working on lost/)
    await bob.kill()
    assert.deepEqual(await impatient.printed(1), ['lost: no answer within 2000 ms'])

    // Later requests must all be answered. This client has a long timeout, so that a busy machine cannot fail
    // the test
    const ada = start('broker/worker', workersAt, 'Ada', 0)
    const patient = start('broker/client', clientsAt, 30_000)
    const requests = ['1', '2', '3', '4', '5', '6']
    for (const each of requests) patient.say(each)
    patient.finish()
    await patient.endsWith(0)
    assert.deepEqual(
      patient.lines,
      requests.map((each) => `${each}: answered by Ada`),
    )

    // A client can send again after its timeout
    impatient.say('again')
    await ada.line(/working on again/)
    impatient.finish()
    await impatient.endsWith(1)
    assert.deepEqual(
      impatient.lines.map((each) => each.split(':')[0]),
      ['lost', 'again'],
    )
    assert.deepEqual(
      ada.lines,
      [...requests, 'again'].map((each) => `Ada: working on ${each}`),
    )
    await ada.end('SIGINT')
    await broker.end()
  })

  it('lets a worker finish its current request before exiting', async () => {
    const broker = start('broker/broker', 'tcp://127.0.0.1:*', 'tcp://127.0.0.1:*')
    const client = start('broker/client', await broker.line(/clients at (.*)/), 60_000)
    const worker = start('broker/worker', await broker.line(/workers at (.*)/), 'Ada', 500)
    client.say('one')
    client.finish()
    await worker.line(/working on one/)
    await worker.end()
    await client.endsWith(0)
    assert.deepEqual(client.lines, ['one: answered by Ada'])
    await broker.end('SIGINT')
  })
})
