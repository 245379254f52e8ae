import assert from 'node:assert/strict'
import { Authenticator, Context, type Pull } from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { ada, assertGreeted, greet, guest, Scene, service, statusAt } from './scene.ts'

const ANY = 'tcp://127.0.0.1:*'
const CURVE = { curveServer: true, curveSecretKey: service.secretKey }

/** Waits for the result of a server's next handshake. */
async function nextHandshake({ events }: Pull): Promise<string> {
  for (;;) {
    const { type } = await events.receive({ timeout: 20_000 })
    if (type.startsWith('handshake')) return type
  }
}

describePatched('a server whose authenticator has ended', () => {
  let scene: Scene
  beforeEach(() => {
    scene = new Scene()
  })
  afterEach(() => scene.close())

  const setups = {
    CURVE: { options: CURVE, connect: (address: string) => scene.connect(address, guest) },
    'a domain': {
      options: { zapDomain: 'shop' },
      connect: (address: string) => greet(scene.push(), address),
    },
  }
  for (const [name, { options, connect }] of Object.entries(setups)) {
    it(`refuses clients until there is another, with ${name}`, async () => {
      const server = scene.pull(options)
      server.events
      const address = await server.bind(ANY)
      new Authenticator({ context: scene.context, deny: '127.0.0.1' }).close()
      connect(address)
      assert.equal(await nextHandshake(server), 'handshake:error:other')

      new Authenticator({ context: scene.context, curve: '*' })
      await assertGreeted(server)
    })

    it(`is open after it has bound again, with ${name}`, async () => {
      const authenticator = new Authenticator({ context: scene.context, curve: [ada] })
      const server = scene.pull(options)
      const address = await server.bind(ANY)
      authenticator.close()
      await server.unbind(address)
      connect(await server.bind(ANY))
      await assertGreeted(server)
    })
  }

  it('is not closed by the check for an authenticator in another context', async () => {
    const address = await scene.pull(CURVE).bind(ANY)
    using other = new Context()
    new Authenticator({ context: other })
    await assert.rejects(scene.pull(CURVE).bind(ANY), { code: 'ENOTSUP' })
    assert.equal(await statusAt(scene.connect(address, guest)), 200)
  })
})
