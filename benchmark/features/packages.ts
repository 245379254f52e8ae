// Jobs of @czmq/remote, @czmq/engine and @czmq/device.

import assert from 'node:assert/strict'
import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { start, typeScriptProgram } from '../method/programs.ts'
import { ANY_PORT, type Job, load, range, type Trial } from './job.ts'

/** Returns a job that posts a body to the gateway 100 times. The method returns the length of what it gets. */
function post(sizes: Job['sizes'], createRequest: (size: number) => RequestInit): Job {
  return {
    sizes,
    async run({ root, size, measure }) {
      const { Context, Daemon, Nameserver } = await load(root, 'packages/remote/dist/index.js')
      const { HttpGateway } = await load(root, 'packages/remote/dist/http.js')
      await using names = await Nameserver.start({ address: ANY_PORT })
      await using daemon = await Daemon.start({ address: ANY_PORT, nameserver: names.address })
      daemon.provide('com.foo.files', { count: (data: ArrayLike<unknown>) => data.length })
      await daemon.registered
      await using context = new Context({ nameserver: names.address })
      await using gateway = await HttpGateway.start({ context })

      const request = { method: 'POST', ...createRequest(size) }
      await measure(async () => {
        for (const _ of range(100)) {
          const response = await fetch(`${gateway.url}call/com.foo.files/count`, request)
          assert.equal(await response.json(), size)
        }
      })
    },
  }
}

function createJsonRequest(size: number): RequestInit {
  const data = range(size).map((id) => ({ id, name: `article ${id}`, price: id / 7, time: 1.8e12 + id }))
  return { headers: { 'content-type': 'application/json' }, body: JSON.stringify({ data }) }
}

function createFormRequest(size: number): RequestInit {
  const body = new FormData()
  body.append('data', new File([Buffer.alloc(size, 'logo')], 'logo.png'))
  return { body }
}

async function installFiles({ root, size, measure }: Trial): Promise<void> {
  const { Engines, module } = await load(root, 'packages/engine/dist/index.js')
  await using folder = await mkdtempDisposable(join(tmpdir(), 'czmq-benchmark-'))
  const files = range(size).map((number) => join(folder.path, `part${number}.mjs`))
  for (const file of files) await writeFile(file, `export const read = () => 42\n${'// text\n'.repeat(500)}`)
  await using engines = await Engines.start({ count: 2 })

  await measure(async () => {
    for (const file of files) await engines.each.install(file)
    assert.equal(await engines.run(module<{ read(): number }>('./part0.mjs').read), 42)
  })
}

async function configureRouter({ root, size, measure }: Trial): Promise<void> {
  const { device, secret } = await load(root, 'packages/device/dist/index.js')
  const simulator = start(typeScriptProgram(join(import.meta.dirname, '../device/router.ts')))
  const url = `telnet://ada@127.0.0.1:${await simulator.line()}/cisco-ios`
  const router = device({ url, password: secret('lovelace'), secrets: { enable: secret('enable') } })
  await router.enter('privileged')

  const lines = range(size / 2).flatMap((port) => [`interface Loopback${port}`, ` description desk ${port}`])
  await measure(async () => assert.equal((await router.configure(lines)).length, size))
  await router.close()
  await simulator.finish()
}

export const PACKAGE_JOBS: Record<string, Job> = {
  '100 posts of JSON to the gateway, rows': post([1, 3000], createJsonRequest),
  '100 uploads to the gateway, bytes': post([100, 900_000], createFormRequest),
  "an engine's `install`, files": { sizes: [1, 200], run: installFiles },
  "a router's `configure`, lines": { sizes: [4, 100], run: configureRouter },
}
