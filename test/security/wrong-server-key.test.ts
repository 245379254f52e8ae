import assert from 'node:assert/strict'
import { once } from 'node:events'
import { Context, curveClient, curveKeyPair, curveServer, Pull, Push } from '../../src/index.ts'
import { describeIf } from '../helpers/skip.ts'
import { hasAddon } from '../helpers/tools.ts'
import { collectWarnings } from '../helpers/warnings.ts'
import { closeAll, nextEvent, open, upTo } from '../sockets/ends.ts'

const [service, oldService, ada] = [curveKeyPair(), curveKeyPair(), curveKeyPair()]

describeIf('the addon', hasAddon)('a CURVE server that connects', () => {
  let context: Context
  let server: Push

  beforeEach(() => {
    context = new Context()
    server = open(new Push({ context, linger: 0 }))
    curveServer(server, { certificate: service, allow: [ada.publicKey] })
  })
  afterEach(() => {
    closeAll()
    context.close()
  })

  function openClient({ publicKey }: typeof service): Pull {
    const client = open(new Pull({ context }))
    curveClient(client, { serverKey: publicKey, certificate: ada })
    return client
  }

  async function assertGetsAllMessages(client: Pull): Promise<void> {
    for (const each of upTo(6)) await server.send(String(each))
    for (const each of upTo(6)) assert.equal(String(await client.receive()), String(each))
  }

  it('warns of a peer with the wrong serverKey, and names the remedy for later messages', async () => {
    const address = await openClient(oldService).bind('tcp://127.0.0.1:*')
    const [warning, ...others] = await collectWarnings(() => {
      server.connect(address)
      return once(process, 'warning')
    })
    assert.deepEqual([warning?.code, warning?.message.split(': ')[0], others], ['CZMQ_REJECTED', address, []])
    assert.match(String(warning), /the wrong server key.*every second message.*immediate: true/)
  })

  it('gives all messages to its other peer if it has immediate', async () => {
    const [right, wrong] = [openClient(service), openClient(oldService)]
    server.immediate = true
    const warnings = await collectWarnings(async () => {
      const warned = once(process, 'warning')
      for (const each of [right, wrong]) server.connect(await each.bind('tcp://127.0.0.1:*'))
      await assertGetsAllMessages(right)
      await warned
      await assertGetsAllMessages(right)
    })
    assert.equal(warnings.length, 1)
  })

  it('does not warn of a wrong serverKey on a connection that it has accepted', async () => {
    const [right, wrong] = [openClient(service), openClient(oldService)]
    const warnings = await collectWarnings(async () => {
      server.connect(await right.bind('tcp://127.0.0.1:*'))
      await assertGetsAllMessages(right)
      const disconnected = nextEvent(wrong, 'disconnect')
      wrong.connect(await server.bind('tcp://127.0.0.1:*'))
      await disconnected
      await nextEvent(wrong, 'disconnect')
    })
    assert.deepEqual(warnings, [])
  })
})
