import { rejects } from 'node:assert/strict'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { Context, Nameserver } from '@czmq/remote'
import { Certificate } from 'czmq'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { Agent, devices } from '../../src/agent.ts'
import { Inventory } from '../../src/index.ts'
import { startBox } from '../bed/box.ts'

describe('an agent that revokes a client', () => {
  const folder = freshFolder()

  it('reports that a running command may have been delivered', async () => {
    const [certificate, ada] = [Certificate.generate(), Certificate.generate()]
    const [address, file] = ['tcp://127.0.0.1:*', join(folder(), 'ada')]
    await ada.toPublic().save(file)
    const box = await startBox({
      prompt: 'sw7#',
      commands: { reload: () => new Promise(() => rmSync(file)) },
    })
    await using names = await Nameserver.start({ address, certificate, grace: 10 })
    const nameserver = `${names.address}#${certificate.publicKey}`
    const inventory = Inventory.of([{ url: `telnet://127.0.0.1:${box.port}`, name: 'sw7' }])
    const agent = await Agent.start({
      address,
      nameserver,
      certificate,
      clients: folder(),
      devices: inventory,
    })
    try {
      await using com = new Context({ nameserver, certificate: ada })
      await rejects(devices(com).get('sw7')('reload', { timeout: 50_000 }), {
        message: /certificate has been removed/,
        delivered: 'unknown',
      })
    } finally {
      await box.stop()
      await agent.close()
    }
  }).timeout(60_000)
})
