// The servers listen only on 127.0.0.1. A link changes their greeting to that of an old server on all addresses.

import { deepEqual, equal, rejects } from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '../../../../test/helpers/folder.ts'
import { collectWarnings } from '../../../../test/helpers/warnings.ts'
import { Engines } from '../../src/index.ts'
import type { JetStreamQueue, ServeOptions } from '../../src/jetstream.ts'
import { describeWithNats, Nats } from './nats.ts'
import { claimVersion, openRewrittenLink } from './rewritten-link.ts'

const REFUSAL =
  /admits clients without any \(CVE-2023-47090\).*Upgrade it, or remove its \$SYS.*insecure: true/
const LOGIN = { user: 'worker', pass: 'example' }
const USERS = 'authorization { timeout: 60, users: [{ user: worker, password: example }] }'
const GUEST = /^CONNECT .*access test/m

const expose = (lines: string, version = '2.9.22') =>
  claimVersion(lines, version).replace('"host":"127.0.0.1"', '"host":"0.0.0.0"')
const askForCredentials = (lines: string) => lines.replace(/^INFO \{/gm, '$&"auth_required":true,')

function writeSettings(text: string): string[] {
  const path = join(temporaryFolder(), 'nats.conf')
  writeFileSync(path, text)
  return ['-js', '-c', path]
}

describeWithNats('an old server that asks for credentials', () => {
  let engines: Engines
  let open: Nats
  let closed: Nats
  before(async () => {
    engines = await Engines.start({ count: 1 })
    open = await Nats.make('-js')
    closed = await Nats.make(...writeSettings(USERS))
  })
  after(() => Promise.all([engines.close(), open.close(), closed.close()]))

  const run = (queue: JetStreamQueue, id: string) => queue.map((n: number) => n + 1, [1], { id }).toArray()

  async function assertServes(queue: JetStreamQueue, options?: ServeOptions): Promise<void> {
    deepEqual(await Promise.race([queue.serve(engines, options), run(queue, 'a')]), [2])
  }

  it('is refused before any task runs if it admits a guest, unless the worker is insecure', async () => {
    using link = await openRewrittenLink(open, (lines) => askForCredentials(expose(lines)))
    await using queue = await open.open({ servers: link.servers, ...LOGIN })
    await queue.submit((n: number) => n + 1, [1], { id: 'a' })
    await rejects(queue.serve(engines), REFUSAL)
    equal(await queue.cancel('a'), 1)
    await assertServes(queue, { insecure: true })
  })

  for (const [version, expected] of Object.entries({ '2.9.22': 1, '2.9.23': 0, '2.10.1': 1, '2.10.2': 0 }))
    it(`gets ${expected ? 'one login' : 'no login'} of a guest in version ${version}, and serves if it rejects guests`, async () => {
      let guests = 0
      using link = await openRewrittenLink(closed, (lines) => {
        if (GUEST.test(lines)) guests++
        return expose(lines, version)
      })
      await using queue = await closed.open({ servers: link.servers, ...LOGIN, reconnectJitter: 1 })
      await assertServes(queue)
      link.reset()
      deepEqual(await run(queue, 'b'), [2])
      equal(guests, expected)
    })

  it('is tested again if a reconnect reaches another server', async () => {
    await using server = await Nats.make(...writeSettings(USERS))
    using link = await openRewrittenLink(server, (lines) => askForCredentials(expose(lines)))
    await using queue = await server.open({ servers: link.servers, ...LOGIN })
    const refused = rejects(queue.serve(engines), REFUSAL)
    deepEqual(await run(queue, 'a'), [2])
    await collectWarnings(async () => {
      await server.kill('SIGTERM')
      await server.start(['-js'])
      await refused
    })
  })

  it('gets no request for tasks until a test has an answer', async () => {
    let guests = 0
    let hasPulled = false
    using link = await openRewrittenLink(open, (lines) => {
      hasPulled ||= lines.includes('CONSUMER.MSG.NEXT')
      // The server drops a client that breaks its protocol
      if (GUEST.test(lines) && ++guests < 3) return 'NONSENSE\r\n'
      return askForCredentials(expose(lines))
    })
    await using queue = await open.open({ servers: link.servers, ...LOGIN })
    await collectWarnings(() => rejects(queue.serve(engines), REFUSAL))
    deepEqual([guests, hasPulled], [3, false])
  })

  it('causes a warning while its tests fail, and lets the worker stop', async () => {
    using link = await openRewrittenLink(open, (lines) =>
      GUEST.test(lines) ? 'NONSENSE\r\n' : askForCredentials(expose(lines)),
    )
    await using queue = await open.open({ servers: link.servers, ...LOGIN })
    const stop = new AbortController()
    await collectWarnings(() => {
      const warning = /is waiting: a test whether the NATS server .* needs credentials has failed/
      process.on('warning', ({ message }) => warning.test(message) && stop.abort())
      return queue.serve(engines, { signal: stop.signal })
    })
    equal(stop.signal.aborted, true)
  })
})
