import { rejects } from 'node:assert/strict'
import { Context, Daemon } from '../../src/index.ts'

const counter = {
  async *count(): AsyncGenerator<number> {
    for (let value = 0; ; value++) yield value
  },
}

describe('a stream of a closed context', () => {
  it('fails with an error that does not blame the network', async () => {
    await using daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*' })
    daemon.provide('com.foo.counter', counter)
    await using com = new Context()
    const proxy = com.connect<typeof counter>(daemon.address, 'com.foo.counter')
    const read = async (): Promise<void> => {
      for await (const value of proxy.count()) if (value === 0) await com.close()
    }
    await rejects(read, { name: 'ConnectionLost', message: 'The connection was closed by this program' })
  })
})
