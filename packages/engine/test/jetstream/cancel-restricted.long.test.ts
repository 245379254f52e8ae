import { deepEqual, equal } from 'node:assert/strict'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from '@nats-io/transport-node'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { openLink } from '../../../../test/helpers/nats-link.ts'
import { until } from '../../../../test/helpers/until.ts'
import { Engines } from '../../src/index.ts'
import { describeWithNats, Nats } from './nats.ts'

const MARKER_REQUEST = '$JS.API.STREAM.MSG.GET.czmq-jobs-sizes'
const LIMITED = { name: 'jobs', user: 'limited', pass: 'secret', ackWait: 600_000 }
const FULL = { ...LIMITED, user: 'full' }

const deny = (subject: string) => `authorization { users: [
  { user: full, password: secret }
  { user: limited, password: secret, permissions: { publish: { deny: ["${subject}"] } } }
] }`

/** Creates `file`, and waits until `file.end` exists. Takes too long to count as a short task. */
async function hold(item: number, file: string): Promise<number> {
  const fs = await import('node:fs')
  fs.writeFileSync(file, '')
  do await new Promise((resolve) => setTimeout(resolve, 1100))
  while (!fs.existsSync(`${file}.end`))
  return item
}

describeWithNats('the checks for cancelled tasks', function () {
  this.timeout(120_000)
  const folder = freshFolder()
  const file = () => join(folder(), 'task')
  const batch = () => ({ id: 'a', args: [file()] as [string] })
  const endTasks = () => writeFileSync(`${file()}.end`, '')
  let engines: Engines
  before(async () => {
    engines = await Engines.start({ count: 1 })
  })
  after(() => engines.close())

  function startNats(settings: string): Promise<Nats> {
    const path = join(folder(), 'nats.conf')
    writeFileSync(path, settings)
    return Nats.make('-js', '-c', path)
  }

  it('let a user who may not write results replace a running task', async () => {
    await using nats = await startNats(deny('czmq.jobs.result.>'))
    await using queue = await nats.open(LIMITED)
    await using worker = await nats.open(FULL)
    void worker.serve(engines)
    await queue.submit(hold, [1], batch())
    await until(() => existsSync(file()))
    await queue.cancel('a')
    await queue.submit(hold, [2], batch())
    endTasks()
    deepEqual(await queue.results('a').toArray(), [2])
  })

  for (const [fate, settings] of Object.entries({
    refused: deny(MARKER_REQUEST),
    // As in a cluster, if the only server with that stream is down
    unanswered: `mappings { "${MARKER_REQUEST}": silence }`,
  }))
    it(`are not repeated for each task if they are ${fate}`, async () => {
      await using nats = await startNats(settings)
      await using client = await connect({ ...FULL, servers: nats.address, timeout: 60_000 })
      client.subscribe('silence', { callback() {} })
      await client.flush()
      using link = await openLink(nats.address)
      await using queue = await nats.open(FULL)
      await using worker = await nats.open({ ...LIMITED, servers: link.servers })
      void worker.serve(engines)
      endTasks()
      deepEqual(await queue.map(hold, [1, 2], batch()).toArray(), [1, 2])
      equal(link.subjects.filter((subject) => subject === MARKER_REQUEST).length, 1)
    })
})
