import assert from 'node:assert/strict'
import { Writable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { inspect } from 'node:util'
import { toPlainJson } from '../../src/http/plain-json.ts'
import { invoke } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { collect } from '../helpers/serve.ts'

const HELLO = Buffer.from('hello')

describe('a Buffer in the arguments', () => {
  const { daemon: start, context } = useFixtures()

  async function serve<Service extends object>(service: Service) {
    const daemon = await start()
    daemon.provide('com.foo.files', service)
    return context().connect<Service>(daemon.address, 'com.foo.files')
  }

  it('can be read, piped and closed like an upload', async () => {
    const files = await serve({
      read: (upload: AsyncIterable<Buffer>) => Array.fromAsync(upload),
      async pipe(upload: AsyncIterable<Buffer>) {
        const chunks: Buffer[] = []
        const write = (chunk: Buffer, _: unknown, done: () => void): void => {
          chunks.push(chunk)
          done()
        }
        await pipeline(upload, new Writable({ write }))
        return chunks
      },
      close: (upload: AsyncGenerator<Buffer>) => upload.return(undefined).then(({ done }) => done),
    })
    for (const args of [[HELLO], { upload: HELLO }]) {
      assert.deepEqual(await invoke(files, 'read', args), [HELLO])
      assert.deepEqual(await invoke(files, 'pipe', args), [HELLO])
      assert.equal(await invoke(files, 'close', args), true)
    }
    assert.deepEqual(await invoke(files, 'read', [Buffer.alloc(0)]), [])
  })

  it('stays a Buffer that can be compared, returned, yielded and sent on', async () => {
    const other = await serve({ isBuffer: (bytes: Buffer) => Buffer.isBuffer(bytes) })
    const files = await serve({
      async use(bytes: Buffer) {
        assert.deepEqual([bytes, inspect(bytes), [...bytes]], [HELLO, inspect(HELLO), [...HELLO]])
        return [await other.isBuffer(bytes), toPlainJson({ bytes }), { bytes }]
      },
      echo: (bytes: Buffer) => bytes,
      async *repeat(bytes: Buffer) {
        yield bytes
      },
    })
    assert.deepEqual(await files.use(HELLO), [true, '{"bytes":"aGVsbG8="}', { bytes: HELLO }])
    assert.deepEqual([await files.echo(HELLO), await collect(files.repeat(HELLO))], [HELLO, [HELLO]])
  })
})
