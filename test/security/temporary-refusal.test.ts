import assert from 'node:assert/strict'
import { mkdirSync, readFileSync, renameSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Authenticator, C, curveClient, curveServer, zauth, zmq, zsocket } from '../../src/index.ts'
import { freshFolder } from '../helpers/folder.ts'
import { until } from '../helpers/until.ts'
import { askerOf, receiveReply, sendRequest } from '../zauth/client.ts'
import { ada, assertGreeted, greet, guest, Scene, service, statusAt } from './scene.ts'

describe('a server whose authentication is temporarily unavailable', () => {
  const folder = freshFolder()
  let scene: Scene
  beforeEach(() => {
    scene = new Scene()
  })
  afterEach(() => scene.close())

  /** Creates a directory with Ada's certificate. */
  const clientsDirectory = async (): Promise<string> => {
    const directory = join(folder(), 'clients')
    mkdirSync(directory)
    await ada.toPublic().save(join(directory, 'ada'))
    return directory
  }

  /** Returns the status of a ZAP request, without a handshake. */
  const statusOf = (domain: string, ...credentials: (string | Uint8Array)[]): string => {
    using asker = askerOf(scene.context.handle)
    sendRequest(asker, '1.0', '1', domain, '127.0.0.1', '', ...credentials)
    return String(receiveReply(asker)?.[2])
  }

  /** Returns a handler that answers its first request with status 300, and accepts the others. */
  const refuseOnce = () => {
    let calls = 0
    return async () => {
      if (++calls > 1) return { status: 200 as const }
      // An unpatched libzmq gives up or stalls if the reply arrives while its I/O thread is still sending the request.
      // A message that passes through that thread proves that it has finished
      const marker = scene.pull()
      greet(scene.push(), await marker.bind('tcp://127.0.0.1:*'))
      await assertGreeted(marker)
      return { status: 300 as const }
    }
  }

  it('warns once about a missing certificate directory, and accepts the client when the directory is restored', async () => {
    const directory = await clientsDirectory()
    const { server, address, authenticator } = await scene.serve({ allow: directory })
    renameSync(directory, `${directory}.old`)
    scene.connect(address, ada)
    const stranger = scene.connect(address, guest)
    await until(() => authenticator.counters.later > 3)
    await scene.warning(/clients' does not exist/)
    assert.equal(scene.warnings.length, 1)
    renameSync(`${directory}.old`, directory)
    await assertGreeted(server)
    assert.equal(await statusAt(stranger), 400)
  })

  it('answers unknown keys with status 300 instead of 400 while a certificate file is truncated', async () => {
    const directory = await clientsDirectory()
    const path = join(directory, 'guest')
    await guest.toPublic().save(path)
    const whole = readFileSync(path, 'utf8')
    zauth.configureCurve(zauth.new(scene.context.handle), '*', directory)
    const statuses = () =>
      [ada, guest, service].map((each) => statusOf('', 'CURVE', each.publicKeyBytes)).join()
    for (let length = 0; length <= whole.lastIndexOf('"'); length += 3) {
      writeFileSync(path, whole.slice(0, length))
      assert.equal(statuses(), '200,300,300', whole.slice(0, length))
    }
    writeFileSync(path, whole)
    writeFileSync(join(directory, 'README'), '# Clients\nCopy certificates here.\n')
    assert.equal(statuses(), '200,200,400')
    await scene.warning(/guest' is not a certificate.*temporarily refused/)
    await scene.warning(/README' is not a certificate/)
  })

  it('answers with status 300 while a link has no target, or the certificate directory is a file', async () => {
    const directory = await clientsDirectory()
    const auth = zauth.new(scene.context.handle)
    zauth.configureCurve(auth, '*', directory)
    symlinkSync(join(folder(), 'target'), join(directory, 'guest'))
    assert.equal(statusOf('', 'CURVE', guest.publicKeyBytes), '300')
    await guest.toPublic().save(join(folder(), 'target'))
    assert.equal(statusOf('', 'CURVE', guest.publicKeyBytes), '200')
    zauth.configureCurve(auth, '*', join(folder(), 'target'))
    assert.equal(statusOf('', 'CURVE', guest.publicKeyBytes), '300')
    await scene.warning(/target' cannot be read/)
  })

  it('accepts a PLAIN client once the password file is back', async () => {
    const file = join(folder(), 'passwords')
    zauth.configurePlain(zauth.new(scene.context.handle), '*', file)
    const server = scene.pull({ plainServer: true, zapDomain: 'passwords' })
    server.events
    greet(scene.push({ plainUsername: 'ada', plainPassword: 'x' }), await server.bind('tcp://127.0.0.1:*'))
    assert.equal(await statusAt(server), 300)
    await scene.warning(/no user can connect: ENOENT/)
    writeFileSync(`${file}.new`, 'ada=x\n')
    renameSync(`${file}.new`, file)
    await assertGreeted(server)
    assert.equal(statusOf('', 'PLAIN', 'ada', 'wrong'), '400')
  })

  it('accepts a client through C.zauth once the certificate directory exists', async () => {
    const context = scene.context.handle
    const auth = C.zauth_new(context.pointer as never)
    assert.ok(auth)
    C.zauth_configure_curve(auth, '*', '%s', join(folder(), 'clients'))
    const server = zsocket.new(context, zmq.PULL)
    zsocket.setZapDomain(server, 'functions')
    zsocket.setCurveSecretkey(server, service.secretKey ?? '')
    zsocket.setCurveServer(server, true)
    const client = scene.connect(
      `tcp://127.0.0.1:${C.zsocket_bind(server.pointer, 'tcp://127.0.0.1:*')}`,
      ada,
    )
    await scene.warning(/does not exist/)
    mkdirSync(join(folder(), 'new'))
    await ada.toPublic().save(join(folder(), 'new', 'ada'))
    renameSync(join(folder(), 'new'), join(folder(), 'clients'))
    assert.equal(await statusAt(client), 200)
    server.destroy()
  })

  it("warns once about a handler's error, and accepts the client later", async () => {
    const error = new Error('the database\u001b[2J restarts')
    let calls = 0
    const handler = () => (++calls > 3 ? { status: 200 as const } : Promise.reject(error))
    const { server, address } = await scene.serve({ allow: '*', handler }, { handshakeInterval: 0 })
    scene.connect(address, ada)
    await assertGreeted(server)
    assert.equal(server.handshakeInterval, 0)
    const [warning, ...others] = scene.warnings
    assert.match(warning?.message ?? '', /temporarily refused: Error: the database\\\S+ restarts$/)
    assert.deepEqual([warning?.cause, others], [error, []])
  })

  it('warns once about a handler that times out', async () => {
    const { address, authenticator } = await scene.serve({ allow: '*' })
    authenticator.use(() => new Promise(() => {}), { timeout: 1 })
    scene.connect(address, ada)
    await until(() => authenticator.counters.later > 2)
    await scene.warning(/did not decide in time/)
    assert.equal(scene.warnings.length, 1)
  })

  it('lets a NULL client retry after status 300', async () => {
    new Authenticator({ context: scene.context }).use(refuseOnce())
    const server = scene.pull({ zapDomain: 'retrying' })
    greet(scene.push(), await server.bind('tcp://127.0.0.1:*'))
    await assertGreeted(server)
  })

  it('delivers its queued message after status 300 if it is the connecting side, even after close()', async () => {
    const client = scene.pull({ handshakeInterval: 1000 })
    curveClient(client, { serverKey: service.publicKey, certificate: ada })
    const server = scene.push({ linger: 30_000 })
    curveServer(server, { certificate: service, allow: [ada], handler: refuseOnce() })
    server.connect(await client.bind('tcp://127.0.0.1:*'))
    await server.send('hello')
    server.close()
    await assertGreeted(client)
  })

  it('answers with status 300 for the domain of a closed server', async () => {
    const { server } = await scene.serve({ allow: '*' })
    const domain = server.zapDomain ?? ''
    server.close()
    // This waits for the authenticator's thread, which has then removed the keys
    await scene.serve({ allow: '*' })
    assert.equal(statusOf(domain, 'CURVE', ada.publicKeyBytes), '300')
  })

  for (const options of [{}, { zapDomain: 'replaced' }])
    it(`accepts the client once a new authenticator has its key, with ${JSON.stringify(options)}`, async () => {
      const { server, address, authenticator } = await scene.serve({ allow: [ada] }, options)
      // `bind` monitors the socket for one iteration. A monitor can make a system's libzmq stall a handshake that
      // finds no authenticator, because sending its event sets errno to EAGAIN
      for (const _ of [1, 2]) await new Promise(setImmediate)
      authenticator.close()
      scene.connect(address, ada)
      const next = new Authenticator({ context: scene.context })
      await scene.warning(/has no keys for it/)
      next.curve([ada], { domain: server.zapDomain ?? '' })
      await assertGreeted(server)
      assert.deepEqual([next.counters.refused, scene.warnings.length], [0, 1])
    })

  it("applies a new authenticator's options to requests that were already queued", () => {
    // Its request waits until the endpoint is bound
    using asker = askerOf(scene.context.handle)
    sendRequest(asker, '1.0', '1', '', '127.0.0.1', '', 'CURVE', ada.publicKeyBytes)
    sendRequest(asker, '1.0', '2', '', '192.0.2.1', '', 'NULL')
    new Authenticator({ context: scene.context, curve: [ada], deny: '192.0.2.1' })
    assert.deepEqual(
      [receiveReply(asker), receiveReply(asker)].map((each) => String(each?.[2])),
      ['200', '400'],
    )
  })

  it('defers a CURVE request until a new zauth has been configured', async () => {
    using asker = askerOf(scene.context.handle)
    const auth = zauth.new(scene.context.handle)
    sendRequest(asker, '1.0', 'early', '', '127.0.0.1', '', 'CURVE', ada.publicKeyBytes)
    sendRequest(asker, '1.0', 'marker', '', '127.0.0.1', '', 'NULL')
    assert.equal(String(receiveReply(asker)?.[1]), 'marker')
    zauth.configureCurve(auth, '*', [ada.publicKey])
    await new Promise(setImmediate)
    assert.deepEqual(receiveReply(asker)?.slice(1, 3).map(String), ['early', '200'])
  })
})
