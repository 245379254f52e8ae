import assert from 'node:assert/strict'
import { Forwarder, mapChunks } from '../../../../test/helpers/forwarder.ts'
import { until } from '../../../../test/helpers/until.ts'
import { batch, type DaemonOptions, Nameserver, oneway, ping } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { collect } from '../helpers/serve.ts'

const LARGE = Buffer.alloc(12_000_000)

/** A forwarder that can hold back the data of one direction, from the first chunk with a given text. */
class PausingLine extends Forwarder {
  readonly #pauses = new Map<string, { text: string; onBegin: () => void; ended: Promise<void> }>()

  override through: Forwarder['through'] = (direction) =>
    mapChunks(async (chunk) => {
      const pause = this.#pauses.get(direction)
      if (!pause || !chunk.includes(pause.text)) return chunk
      pause.onBegin()
      await pause.ended
      return chunk
    })

  pauseAt(direction: 'toBackend' | 'toClient', text: string): { begun: Promise<void>; resume: () => void } {
    const [begun, ended] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    this.#pauses.set(direction, { text, onBegin: begun.resolve, ended: ended.promise })
    return { begun: begun.promise, resume: ended.resolve }
  }
}

describe('during a call that is sent in parts', () => {
  const { daemon: start, context, also } = useFixtures()
  let made: string[]
  const service = {
    save: (name: string, _?: Buffer): number => made.push(name),
    load: (name: string): number => made.push(name),
    *rows() {
      yield 1
    },
  }

  async function connect() {
    made = []
    const [daemon, com] = [await start(), context()]
    daemon.provide('com.foo.editor', service)
    const editor = com.connect<typeof service>(daemon.address, 'com.foo.editor')
    await ping(editor)
    return { com, editor }
  }

  it('other methods pass until a small call of its method waits, and then all calls keep their order', async () => {
    const { editor } = await connect()
    const calls = [
      editor.save('large', LARGE),
      editor.load('passing'),
      editor.save('small'),
      editor.load('call'),
    ]
    oneway(editor).load('one-way')
    await Promise.all([...calls, batch(editor, (each) => [each.load('batch')])])
    assert.deepEqual(made, ['passing', 'large', 'small', 'call', 'one-way', 'batch'])
  })

  it('a small call waits behind a waiting large call of its method', async () => {
    const { editor } = await connect()
    const load = editor.load as typeof editor.save
    await Promise.all([editor.save('first', LARGE), load('second', LARGE), load('third')])
    assert.deepEqual(made, ['first', 'second', 'third'])
  })

  it('waiting calls hold up no ping and no download', async () => {
    const { editor } = await connect()
    const rows = await editor.rows()
    const calls = [editor.save('large', LARGE), oneway(editor).save('one-way'), editor.save('small')]
    // These are sent before the daemon can confirm a part, so they precede the large call's end
    await Promise.all([ping(editor).then(() => made.push('ping')), rows.next().then(() => made.push('row'))])
    await Promise.all([...calls, collect(rows)])
    assert.deepEqual(
      [made.slice(0, 2).sort(), made.slice(2)],
      [
        ['ping', 'row'],
        ['large', 'one-way', 'small'],
      ],
    )
  })

  it('a waiting one-way call is delivered before its context closes', async () => {
    const { com, editor } = await connect()
    editor.save('large', LARGE).catch(() => undefined)
    oneway(editor).save('one-way')
    await com.close()
    await until(() => made.includes('one-way'))
  })

  it('a graceful restart moves that call to another service, although a later call has arrived', async () => {
    made = []
    const { address: nameserver } = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
    const job = Promise.withResolvers<void>()
    const serve = async (name: string, options: Partial<DaemonOptions> = {}) => {
      const daemon = await start({ nameserver, ...options })
      const load = (): Promise<void> => {
        made.push('job')
        return job.promise
      }
      daemon.provide('com.foo.editor', { save: () => made.push(name), load })
      await daemon.registered
      return daemon
    }
    const line = also(new PausingLine())
    const old = await serve('old', { advertise: await line.start(), grace: 60_000 })
    line.backends = [old.address]
    const editor = await context({ nameserver }).locate<typeof service>('com.foo.editor')

    // The client gets the notice of the shutdown before it can send the call's end, which never arrives
    const [confirmations, end] = [line.pauseAt('toClient', ''), line.pauseAt('toBackend', '"parts"')]
    const saved = editor.save('large', LARGE)
    editor.load('job').catch(() => undefined)
    await until(() => made.includes('job'))
    await serve('new')
    const closed = old.close()
    confirmations.resume()
    await Promise.race([end.begun, saved])
    job.resolve()
    await Promise.all([saved, closed])
    assert.deepEqual(made, ['job', 'new'])
  })
})
