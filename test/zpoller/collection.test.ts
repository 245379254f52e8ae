import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'
import { chooseRounds } from '../helpers/rounds.ts'

const PRELUDE = `
import { liveHandles, zctx, zmq, zpoller, zsocket, zstr } from '$src/index.ts'
import { collectRepeatedly, collectUntil } from '$test/helpers/gc.ts'
const context = zctx.new()
const pull = (address) => {
  const reader = zsocket.new(context, zmq.PULL)
  zsocket.bind(reader, address)
  return reader
}
`

async function captureOutput(code: string): Promise<string> {
  const outcome = await runCode(PRELUDE + code, { execArgv: ['--expose-gc'] })
  assert.equal(outcome.stderr, '')
  assert.equal(outcome.code, 0)
  return outcome.stdout.trim()
}

describe('garbage collection of zpoller', () => {
  it('frees unreferenced pollers with their readers', async () => {
    const stdout = await captureOutput(`
      const drop = (each) => {
        const readers = [pull('inproc://a' + each), pull('inproc://b' + each)]
        const poller = zpoller.new(...readers)
        zpoller.wait(poller, 0)
        if (each % 2) zpoller.remove(poller, readers[0])
      }
      for (let each = 0; each < 400; each++) drop(each)
      await collectUntil(() => liveHandles() === 1)
      console.log(liveHandles('zpoller'), liveHandles('zsocket'))`)
    assert.equal(stdout, '0 0')
  })

  it('frees a poller whose reader is still in use', async () => {
    const stdout = await captureOutput(`
      const reader = pull('inproc://reader')
      ;(() => { zpoller.new(reader) })()
      await collectUntil(() => liveHandles('zpoller') === 0)
      const poller = zpoller.new(reader)
      console.log(liveHandles('zpoller'), liveHandles('zsocket'), zpoller.wait(poller, 0), zpoller.expired(poller))
      zsocket.destroy(context, reader)`)
    assert.equal(stdout, '1 1 null true')
  })

  it('keeps readers alive until their poller is gone', async () => {
    const stdout = await captureOutput(`
      let poller = (() => zpoller.new(pull('inproc://reader')))()
      await collectRepeatedly(${chooseRounds(5, 50)})
      const sender = zsocket.new(context, zmq.PUSH)
      zsocket.connect(sender, 'inproc://reader')
      zstr.send(sender, 'hello')
      console.log(zstr.recv(zpoller.wait(poller, 1000)))
      zpoller.destroy(poller)
      await collectUntil(() => liveHandles('zsocket') === 1)
      console.log(liveHandles('zsocket'), poller.destroyed)`)
    assert.equal(stdout, 'hello\n1 true')
  })
})
