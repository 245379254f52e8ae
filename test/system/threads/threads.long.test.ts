import assert from 'node:assert/strict'
import { addonOrigin } from '../../../src/raw/library/addon.ts'
import { runChild } from '../../helpers/child.ts'
import { skipWithout } from '../../helpers/skip.ts'

async function run(program: string): Promise<unknown> {
  const { code, signal, stdout, stderr } = await runChild('test/system/threads/children/threads.ts', {
    args: [program],
  })
  assert.deepEqual({ code, signal, stderr }, { code: 0, signal: null, stderr: '' })
  return JSON.parse(stdout)
}

describe('Worker threads', function () {
  this.timeout(180_000)
  it('share a 0MQ context by its address, and inproc:// connects them', async () => {
    assert.equal(await run('inproc'), 'from a worker')
  })

  it('wait for messages as long as the socket says, and its timeout stays as it was', async () => {
    assert.deepEqual(await run('waiting'), [[null, true, 170], 'from the main thread'])
  })

  it('wait to send as long as the socket says, and its timeout stays as it was', async () => {
    assert.deepEqual(await run('sending'), ['EAGAIN', true, 120])
  })

  it('may load the library first; it stays when they end', async () => {
    assert.deepEqual(await run('firstInWorker'), [false, 'round trip', true, 'round trip'])
  })

  it('get no handle out of a cloned one', async () => {
    assert.deepEqual(
      await run('cloning'),
      Array.from({ length: 5 }, () => 'ERR_INVALID_ARG_TYPE'),
    )
  })

  it('get no handle for the address of a socket that another thread has', async function () {
    if (addonOrigin() === null) skipWithout(this, 'the addon')
    const code = 'ERR_CZMQ_THREAD'
    assert.deepEqual(await run('wrapping'), [code, code, code, null, 'from a worker'])
  })

  it('leave no threads and descriptors of contexts that they did not destroy', async () => {
    assert.equal(await run('ended'), false)
  })

  it('leave nothing when they are terminated, whatever they have', async function () {
    if (addonOrigin() === null) skipWithout(this, 'the addon')
    assert.equal(await run('terminated'), false)
  })

  it('leave nothing of the context that they share with workers of their own', async function () {
    if (addonOrigin() === null) skipWithout(this, 'the addon')
    assert.equal(await run('nested'), false)
  })

  it('may be terminated while they bind functions, and leave no stack of koffi', async function () {
    if (addonOrigin() === null || process.platform === 'darwin')
      skipWithout(this, 'the addon on Linux or Windows')
    assert.equal(await run('binding'), true)
  })

  it('may be terminated while they load koffi, before any other thread has', async function () {
    if (addonOrigin() === null || process.platform === 'darwin')
      skipWithout(this, 'the addon on Linux or Windows')
    assert.equal(await run('loading'), 'round trip')
  })

  it('work side by side', async () => {
    assert.deepEqual(await run('many'), [0, 0, 0, 0])
  })
})
