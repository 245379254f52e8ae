import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { closeSync, openSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { isLinux } from '../../../../test/helpers/linux.ts'
import { itIf } from '../../../../test/helpers/skip.ts'
import { useFixtures } from '../helpers/fixtures.ts'

const itWithFifos = itIf('Node.js on Linux', isLinux && !process.versions.bun && !process.versions.deno)

/** Runs a function while all threads of Node's pool wait for a writer of a FIFO. */
async function withBlockedPool(fifo: string, body: () => Promise<void>): Promise<void> {
  execFileSync('mkfifo', [fifo])
  const readers = Array.from({ length: Number(process.env.UV_THREADPOOL_SIZE ?? 4) }, () => open(fifo, 'r'))
  try {
    await body()
  } finally {
    const writer = openSync(fifo, 'r+')
    for (const each of await Promise.all(readers)) await each.close()
    closeSync(writer)
  }
}

describe('a connector', () => {
  const { context, daemon } = useFixtures()
  const folder = freshFolder()

  itWithFifos(
    'mentions a pending DNS lookup in its timeout error, and connects once the lookup finishes',
    async () => {
      const service = await daemon()
      service.provide('test.one', { one: () => 1 })
      const address = service.address.replace('127.0.0.1', 'localhost')
      const connect = (connectTimeout: number) =>
        context({ connectTimeout, timeout: 60_000 }).connect<{ one(): number }>(address, 'test.one')
      let patient: Promise<number> | undefined
      await withBlockedPool(join(folder(), 'fifo'), async () => {
        patient = connect(60_000).one()
        await assert.rejects(connect(20).one(), {
          name: 'ServiceNotAvailable',
          message: `No service responds at ${address}: the lookup of its host name has not finished`,
        })
      })
      assert.equal(await patient, 1)
    },
  )
})
