import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { Daemon, Nameserver } from '@czmq/remote'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { until } from '../../../../test/helpers/until.ts'

const MAIN = join(import.meta.dirname, '../../dist/cli/main.js')

describe('czmq-engine with a nameserver from the environment', () => {
  const folder = freshFolder()
  const at = (name: string): string => `ipc://${folder()}/${name}`

  function startHost() {
    const host = spawn(process.execPath, [MAIN, '--address', at('host'), '--service', '/host'], {
      env: { ...process.env, CZMQ_REMOTE_NAMESERVER: at('names') },
    })
    const closed = once(host, 'close')
    let log = ''
    host.stderr.on('data', (text) => {
      log += text
    })
    return {
      waitFor: (text: string) => until(() => log.includes(text), { description: text }),
      async [Symbol.asyncDispose]() {
        host.kill()
        assert.deepEqual(await closed, [0, null])
      },
    }
  }

  it('reports its registration if the nameserver starts late', async () => {
    await using host = startHost()
    await host.waitFor('has not responded yet')
    await using _ = await Nameserver.start({ address: at('names'), grace: 0 })
    await host.waitFor('this host is registered')
  })

  it('reports its registration if it was refused at first', async () => {
    await using names = await Nameserver.start({ address: at('names'), grace: 0 })
    await using other = await Daemon.start({
      address: at('other'),
      nameserver: names.address,
      service: '/host',
    })
    other.provide('com.foo.it', { work: () => 1 })
    await other.registered
    await using host = startHost()
    await host.waitFor('this host is not registered')
    await other.close()
    await host.waitFor('this host is registered')
  })
})
