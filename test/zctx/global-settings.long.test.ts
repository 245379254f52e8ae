import assert from 'node:assert/strict'
import { Pull } from '../../src/index.ts'
import { type RunOptions, runCode } from '../helpers/child.ts'
import { freePort } from '../helpers/port.ts'
import { until } from '../helpers/until.ts'

const COUNT = 5000

/** Code that follows the warning before a socket is created, or just after. `advised` is the setter that it names. */
interface Remedy {
  before?: string
  after?: string
}

const REMEDIES: Record<string, Remedy> = {
  'the function of zsys': { before: 'zsys[advised](value)' },
  'the option on each socket': { after: 'api[advised](socket, value)' },
}

/** Returns code that causes the warning, and defines `create`, which applies the remedy to a new socket. */
function provoke(setter: string, value: number, { before = '', after = '' }: Remedy): string {
  return `
    import { zctx, zmq, zsock, zsocket, zstr, zsys } from '$src/index.ts'
    const value = ${value}
    let warning
    process.once('warning', ({ message }) => (warning = message))
    zctx.${setter}(zctx.global(), value)
    const [, advised] = /call zsys\\.(\\w+) before you create them, or set the option on each socket/.exec(warning)
    ${before}
    function create(api, type) {
      const socket = api === zsock ? zsock.new(type) : zsocket.new(zctx.global(), type)
      ${after}
      return socket
    }`
}

async function run(code: string, options?: RunOptions): Promise<string> {
  const outcome = await runCode(code, options)
  assert.equal(outcome.code, 0, outcome.stderr)
  return outcome.stdout
}

describe('after the warning of zctx.setLinger(zctx.global(), -1), the last messages', () => {
  /** Queues messages for an absent peer, in sockets that are destroyed and in sockets that stay open, and exits. */
  function sendAndExit(address: string, remedy: Remedy, options?: RunOptions): Promise<string> {
    const code = `${provoke('setLinger', -1, remedy)}
      for (const [name, api] of Object.entries({ zsock, zsocket })) {
        for (const state of ['destroyed', 'open']) {
          const socket = create(api, zmq.PUSH)
          api.connect(socket, '${address}')
          zstr.send(socket, state + ' ' + name)
          if (state === 'destroyed') socket.destroy()
        }
      }
      console.log('sent')`
    return run(code, options)
  }

  it('are discarded without a remedy: the process exits although it has no peer', async () => {
    assert.equal(await sendAndExit(`tcp://127.0.0.1:${await freePort('tcp')}`, {}), 'sent\n')
  })

  for (const [name, remedy] of Object.entries(REMEDIES))
    it(`reach a peer that starts late, with ${name}`, async () => {
      const address = `tcp://127.0.0.1:${await freePort('tcp')}`
      using pull = new Pull({ receiveTimeout: 30_000 })
      let hasSent = false
      const onOutput = () => {
        hasSent = true
      }

      async function receiveLate(): Promise<string[]> {
        await until(() => hasSent)
        await pull.bind(address)
        const messages: string[] = []
        while (messages.length < 4) messages.push(String(await pull.receive()))
        return messages.sort()
      }

      const [messages] = await Promise.all([receiveLate(), sendAndExit(address, remedy, { onOutput })])
      assert.deepEqual(messages, ['destroyed zsock', 'destroyed zsocket', 'open zsock', 'open zsocket'])
    })
})

for (const setter of ['setSndhwm', 'setRcvhwm'])
  describe(`after the warning of zctx.${setter}(zctx.global(), ${COUNT}), a slow subscriber`, () => {
    /** Returns how many messages a zsock and a zsocket receive if they read only after the last one was sent. */
    function publish(remedy: Remedy): Promise<string> {
      return run(`${provoke(setter, COUNT, remedy)}
        for (const [name, api] of Object.entries({ zsock, zsocket })) {
          const publisher = create(api, zmq.XPUB)
          const subscriber = create(api, zmq.SUB)
          api.bind(publisher, 'inproc://' + name)
          api.setSubscribe(subscriber, 'news')
          api.connect(subscriber, 'inproc://' + name)
          zstr.recv(publisher)
          for (let index = 0; index < ${COUNT}; index++) zstr.send(publisher, 'news')
          let count = 0
          while (zstr.recvNowait(subscriber) !== null) count++
          console.log(count)
        }`)
    }

    it('loses messages without a remedy', async () => {
      assert.equal(await publish({}), '2000\n2000\n')
    })

    for (const [name, remedy] of Object.entries(REMEDIES))
      it(`receives all messages with ${name}`, async () => {
        assert.equal(await publish(remedy), `${COUNT}\n${COUNT}\n`)
      })
  })
