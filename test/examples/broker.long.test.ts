import assert from 'node:assert/strict'
import { endPrograms, start } from './program.ts'

describe('the broker example', () => {
  afterEach(endPrograms)

  it('gives each request exactly one reply or a missing-reply report', async () => {
    const broker = start('broker/broker', 'tcp://127.0.0.1:*', 'tcp://127.0.0.1:*')
    const clientsAt = await broker.line(/clients at (.*)/)
    const workersAt = await broker.line(/workers at (.*)/)
    const ada = start('broker/worker', workersAt, 'Ada', 0)
    const patient = start('broker/client', clientsAt, 60_000)
    patient.say('early')
    await patient.printed(1)
    // A busy machine can make this client time out on any request
    const client = start('broker/client', clientsAt, 4000)

    // Requests are dealt round-robin, so one of the next two goes to the stuck worker, which is then killed
    const bob = start('broker/worker', workersAt, 'Bob', 600_000)
    let asked = 0
    const taken = bob.line(/working on (.*)/)
    while (bob.lines.length === 0) {
      client.say(++asked)
      await Promise.race([taken, client.printed(asked)])
    }
    const lost = await taken
    await bob.kill()
    await client.line(new RegExp(`^${lost}: no answer within 4000 ms$`))
    await client.printed(asked)
    do client.say(++asked)
    while ((await client.printed(asked)).at(-1) !== `${asked}: answered by Ada`)
    client.finish()
    await client.endsWith(1)
    const numbers = client.lines.map((each) => each.split(':')[0])
    assert.deepEqual(
      numbers,
      Array.from({ length: asked }, (_, index) => `${index + 1}`),
    )
    // No further request is lost
    patient.say('late')
    patient.say('last')
    patient.finish()
    await patient.endsWith(0)
    assert.deepEqual(
      patient.lines,
      ['early', 'late', 'last'].map((each) => `${each}: answered by Ada`),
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
