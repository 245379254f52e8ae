import assert from 'node:assert/strict'
import { addonOrigin } from '../../../src/raw/library/addon.ts'
import { runChild } from '../../helpers/child.ts'
import { skipUnlessLinux } from '../../helpers/linux.ts'
import { skipWithout } from '../../helpers/skip.ts'
import { isWindows } from '../../helpers/system.ts'

async function run(program: string): Promise<unknown> {
  const { code, signal, stdout, stderr } = await runChild('test/system/threads/children/threads.ts', {
    args: [program],
  })
  assert.deepEqual({ code, signal, stderr }, { code: 0, signal: null, stderr: '' })
  return JSON.parse(stdout)
}

describe('Worker threads', function () {
  this.timeout(180_000)
  it('share a ZeroMQ context by its address, and connect over inproc', async () => {
    assert.equal(await run('inproc'), 'from a worker')
  })

  it("honour the socket's receive timeout, and leave it unchanged", async () => {
    assert.deepEqual(await run('waiting'), [[null, true, 170], 'from the main thread'])
  })

  it("honour the socket's send timeout, and leave it unchanged", async () => {
    assert.deepEqual(await run('sending'), ['EAGAIN', true, 120])
  })

  it('may load the library first, and the library stays loaded after they exit', async function () {
    if (!isWindows) skipUnlessLinux(this)
    assert.deepEqual(await run('firstInWorker'), [false, 'round trip', true, 'round trip'])
  })

  it('cannot use a cloned handle', async () => {
    assert.deepEqual(
      await run('cloning'),
      Array.from({ length: 5 }, () => 'ERR_INVALID_ARG_TYPE'),
    )
  })

  it('cannot wrap a socket that another thread owns', async function () {
    if (addonOrigin() === null) skipWithout(this, 'the addon')
    const code = 'ERR_CZMQ_THREAD'
    assert.deepEqual(await run('wrapping'), [code, code, code, null, 'from a worker'])
  })

  it('leak no threads or descriptors if they exit without destroying their contexts', async () => {
    assert.equal(await run('ended'), false)
  })

  it('leak nothing when they are terminated with open objects', async function () {
    if (addonOrigin() === null) skipWithout(this, 'the addon')
    assert.equal(await run('terminated'), false)
  })

  it('leak nothing if they share a context with nested workers', async function () {
    if (addonOrigin() === null) skipWithout(this, 'the addon')
    assert.equal(await run('nested'), false)
  })

  it('may be terminated while binding C functions, without leaking a koffi stack', async function () {
    if (addonOrigin() === null || process.platform === 'darwin')
      skipWithout(this, 'the addon on Linux or Windows')
    assert.equal(await run('binding'), true)
  })

  it('may be terminated while they are the first to load koffi', async function () {
    if (addonOrigin() === null || process.platform === 'darwin')
      skipWithout(this, 'the addon on Linux or Windows')
    assert.equal(await run('loading'), 'round trip')
  })

  it('run concurrently', async () => {
    assert.deepEqual(await run('many'), [0, 0, 0, 0])
  })
})
