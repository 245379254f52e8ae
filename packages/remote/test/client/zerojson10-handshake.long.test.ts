import assert from 'node:assert/strict'
import { join } from 'node:path'
import { Certificate } from 'czmq'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { isPatched } from '../../../../test/helpers/patched.ts'
import { call, invoke } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

describe('a proxy of a ZeroJSON 1.0 service whose handshake fails', () => {
  const { daemon: start, context } = useFixtures()
  const folder = freshFolder()
  const [certificate, ada] = [Certificate.generate(), Certificate.generate()]

  async function serve(options: Parameters<typeof start>[0]) {
    const daemon = await start(options)
    daemon.provide('com.foo.it', { work: () => 1 })
    return daemon
  }

  const connect = (address: string): object =>
    context({ certificate: ada, timeout: 60_000 }).connect(address, 'com.foo.it', { version: '1.0' })

  /** With a system's libzmq, no call reports a failed handshake. */
  const assertFails = (proxy: object, expected: object): Promise<void> =>
    isPatched
      ? assert.rejects(invoke(proxy, 'work'), expected)
      : assert.rejects(invoke(call(proxy, { timeout: 2000 }), 'work'), { name: 'Timeout' })

  it('works once its certificate is among the clients', async () => {
    const daemon = await serve({ certificate, clients: folder() })
    const proxy = connect(`${daemon.address}#${certificate.publicKey}`)
    await assertFails(proxy, { name: 'AccessDenied', message: /rejected this client's key/ })
    await ada.toPublic().save(join(folder(), 'ada'))
    assert.equal(await invoke(proxy, 'work'), 1)
  })

  it('works with the key in its address, or once the service has no certificate', async () => {
    const daemon = await serve({ certificate })
    const proxy = connect(daemon.address)
    await assertFails(proxy, { name: 'ConnectionLost', message: /needs #<key>/ })
    assert.equal(await invoke(connect(`${daemon.address}#${certificate.publicKey}`), 'work'), 1)
    await daemon.close()
    await serve({ address: daemon.address })
    assert.equal(await invoke(proxy, 'work'), 1)
  })
})
