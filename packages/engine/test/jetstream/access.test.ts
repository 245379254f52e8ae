// The servers listen only on 127.0.0.1. A link changes their greeting to that of a server on all addresses.

import { deepEqual, equal, rejects } from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '../../../../test/helpers/folder.ts'
import { Engines } from '../../src/index.ts'
import { findOpenAccess } from '../../src/jetstream/server-access.ts'
import type { JetStreamQueue, ServeOptions } from '../../src/jetstream.ts'
import { describeNats, Nats } from './nats.ts'
import { claimVersion, openRewrittenLink } from './rewritten-link.ts'

const REFUSAL =
  /listens on 0\.0\.0\.0 and needs no credentials.*-a 127\.0\.0\.1.*--auth TOKEN.*insecure: true/

const expose = (lines: string) => lines.replace('"host":"127.0.0.1"', '"host":"0.0.0.0"')

describeNats('the server of a worker', (nats) => {
  let engines: Engines
  before(async () => {
    engines = await Engines.start({ count: 1 })
  })
  after(() => engines.close())

  async function assertServes(queue: JetStreamQueue, options?: ServeOptions): Promise<void> {
    const results = queue.map((n: number) => n + 1, [1], { id: 'a' }).toArray()
    deepEqual(await Promise.race([queue.serve(engines, options), results]), [2])
  }

  it('is refused if it admits anybody on the network, unless the worker is insecure', async () => {
    using link = await openRewrittenLink(nats(), expose)
    await using queue = await nats().open({ servers: link.servers })
    await queue.submit((n: number) => n + 1, [1], { id: 'a' })
    await rejects(queue.serve(engines), REFUSAL)
    await rejects(queue.serve(engines, { insecure: 'false' as never }), REFUSAL)
    equal(await queue.cancel('a'), 1)
    await assertServes(queue, { insecure: true })
  })

  it('is refused if it ignores the token', async () => {
    using link = await openRewrittenLink(nats(), expose)
    await using queue = await nats().open({ servers: link.servers, token: 'example' })
    await rejects(queue.serve(engines), REFUSAL)
  })

  it('is refused if only its system account needs credentials', async () => {
    const settings = join(temporaryFolder(), 'nats.conf')
    writeFileSync(settings, 'accounts { $SYS { users: [{ user: admin, password: example }] } }')
    await using server = await Nats.make('-js', '-c', settings)
    using link = await openRewrittenLink(server, expose)
    await using queue = await server.open({ servers: link.servers })
    await rejects(queue.serve(engines), REFUSAL)
  })

  it('is refused with a no_auth_user, which the error names, even if later greetings ask for credentials', async () => {
    const settings = join(temporaryFolder(), 'nats.conf')
    const jobs = 'JOBS { jetstream: enabled, users: [{ user: worker, password: example }] }'
    writeFileSync(settings, `accounts { ${jobs}, GUESTS { users: [{ user: guest }] } }\nno_auth_user: guest`)
    await using server = await Nats.make('-js', '-c', settings)

    // A current server sends such a greeting after the login, and an older one when its cluster changes
    let later = ''
    using link = await openRewrittenLink(server, (lines) => {
      const exposed = claimVersion(expose(lines), '2.11.0')
      later ||= /^INFO .*\r\n/m.exec(exposed)?.[0].replace('{', '{"auth_required":true,') ?? ''
      return exposed.replace(/^PONG\r\n/m, (pong) => pong + later)
    })
    await using queue = await server.open({ servers: link.servers, user: 'worker', pass: 'example' })
    await rejects(
      queue.serve(engines),
      /needs no credentials.*its no_auth_user cannot publish.*insecure: true/,
    )
    await assertServes(queue, { insecure: true })
  })

  it('is accepted if it needs a token', async () => {
    await using server = await Nats.make('-js', '--auth', 'example')
    using link = await openRewrittenLink(server, expose)
    await using queue = await server.open({ servers: link.servers, token: 'example' })
    await assertServes(queue)
  })

  it('is accepted on loopback, and checked again after a reconnect', async () => {
    let isExposed = false
    using link = await openRewrittenLink(nats(), (lines) => (isExposed ? expose(lines) : lines))
    await using queue = await nats().open({ servers: link.servers, reconnectJitter: 1 })
    const refused = rejects(queue.serve(engines), REFUSAL)
    deepEqual(await queue.map((n: number) => n + 1, [1], { id: 'a' }).toArray(), [2])
    isExposed = true
    link.reset()
    await refused
  })
})

describe("a NATS server's greeting", () => {
  const isOpen = (info: Parameters<typeof findOpenAccess>[0]) => findOpenAccess(info, {}) !== null

  it('proves a private server only with a loopback address', () => {
    const hosts = ['127.0.0.2', '::1', 'localhost', '::', '192.0.2.1', '127.example.com', '']
    deepEqual(
      hosts.filter((host) => !isOpen({ host })),
      ['127.0.0.2', '::1', 'localhost'],
    )
  })

  it('proves client certificates only if TLS is required', () => {
    equal(isOpen({ host: '0.0.0.0', tls_required: true, tls_verify: true }), false)
    equal(isOpen({ host: '0.0.0.0', tls_verify: true }), true)
    equal(isOpen({ host: '0.0.0.0', tls_required: true }), true)
  })
})
