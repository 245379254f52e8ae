import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { Certificate } from 'czmq'
import { Nameserver } from '../../src/index.ts'
import { opened } from '../helpers/opened.ts'
import { typescript } from '../helpers/programs.ts'

describe('the command czmq-remote http', function () {
  this.timeout(120_000)
  const { also, context } = opened()

  it('has sockets for more instances with CURVE than the default of libzmq allows', async () => {
    const silent = createServer((socket) => socket.on('error', () => {}).resume()).listen(0, '127.0.0.1')
    also({ close: () => void silent.close() })
    await once(silent, 'listening')
    const address = `tcp://127.0.0.1:${(silent.address() as AddressInfo).port}`
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', grace: 0 }))
    const nameserver = context({ nameserver: names.address }).nameserver()
    // Each key takes a connection, and each connection three sockets
    const count = 360
    for (let index = 0; index < count; index++) {
      const about = { boot: String(index), key: Certificate.generate().publicKey, lease: 600_000 }
      await nameserver.register(address, ['com.foo.a'], `/a/${index}`, about)
    }
    const main = join(import.meta.dirname, '../../src/cli/main.ts')
    const gateway = also(typescript(main, ['http', '-n', names.address]))
    const [url] = /http:\S+/.exec(await gateway.says()) ?? []
    const metrics = await (await fetch(`${url}metrics`)).text()
    assert.equal(metrics.match(/^czmq_remote_up\{.*\} 0$/gm)?.length, count)
  })
})
