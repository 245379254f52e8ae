import assert from 'node:assert/strict'
import { createReadStream, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { until } from '../../../../test/helpers/until.ts'
import { expose } from '../../src/index.ts'
import { PyroClient } from '../../src/pyro.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import {
  countProgress,
  createContent,
  digest,
  itWithStoppedClock as it,
  MIB,
  untilStopped,
} from '../helpers/flowing.ts'
import type { Lab } from './lab.ts'
import { describeWithPyro, sharedPython } from './python.ts'

describeWithPyro('a stream with a progress listener that a callback returns to Pyro5', () => {
  const { also } = useFixtures()
  const python = sharedPython()
  const folder = freshFolder()

  async function connect() {
    const client = also(new PyroClient({ serializer: 'msgpack', timeout: 60_000, connectTimeout: 60_000 }))
    return client.proxy<Lab>(await python().run('serve()'))
  }

  /** Runs Python code once the stream `items` has flowed as far as it can. */
  async function run(content: Buffer, code: string): Promise<{ result: unknown; source: PassThrough }> {
    const lab = await connect()
    const source = new PassThrough()
    for (let start = 0; start < content.length; start += 50_000)
      source.write(content.subarray(start, start + 50_000))
    const files = expose({
      open() {
        countProgress(source)
        return source.end()
      },
      wait: () => untilStopped(source),
    })
    return { result: await lab.run(`items = value.open(); value.wait(); ${code}`, files), source }
  }

  for (const size of [100_000, 3 * MIB])
    it(`arrives whole with ${size} bytes`, async () => {
      const content = createContent(size)
      const { result } = await run(content, 'list(items)')
      assert.equal(await digest(result as Buffer[]), await digest([content]))
    })

  it('fails if it is a file that has partly flowed away, and leaves the rest to its pipe', async (advance) => {
    const content = createContent(3 * MIB)
    writeFileSync(join(folder(), 'source'), content)
    const source = createReadStream(join(folder(), 'source'))
    const copy = new PassThrough({ highWaterMark: MIB / 2 })
    const files = expose({
      open() {
        source.once('data', () => advance(2000)).pipe(copy)
        return source
      },
      wait: () => until(() => source.bytesRead > MIB / 2 && source.isPaused()),
    })
    const lab = await connect()
    await assert.rejects(
      lab.run('items = value.open(); value.wait(); list(items)', files),
      /beginning flowed away/,
    )
    assert.equal(await digest(copy), await digest([content]))
  })

  it('is closed if Python stops reading', async () => {
    const { source } = await run(createContent(3 * MIB), 'next(items); items.close()')
    await until(() => source.destroyed)
    assert.equal(source.listenerCount('data'), 1)
  })
})
