import assert from 'node:assert/strict'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import {
  Certificate,
  Context,
  curveClient,
  curveServer,
  Reply,
  Request,
  types,
  zauth,
  zcert,
  zctx,
  zframe,
  zmq,
  zmsg,
  zsock,
  zstr,
} from '../../../src/index.ts'
import { freshFolder } from '../../helpers/folder.ts'
import { describeWithC } from '../../helpers/tools.ts'
import { saveInC } from '../../zcert/peer.ts'
import { compilePeer, Program } from './program.ts'

const WAIT_OPTIONS = { timeout: 60_000 }

describeWithC('C programs that use CZMQ', () => {
  const folder = freshFolder()
  let peers: Program[] = []

  beforeEach(() => mkdirSync(path('clients')))

  afterEach(async () => {
    await Promise.all(peers.map(async (each) => each.end()))
    peers = []
  })

  const path = (...names: string[]) => join(folder(), ...names)

  const start = (...args: string[]) => {
    const peer = new Program(compilePeer(), args)
    peers.push(peer)
    return peer
  }

  describe('with certificates from JavaScript', () => {
    const server = Certificate.generate()
    const client = Certificate.generate({ metadata: { name: 'client' } })

    beforeEach(async () => {
      await server.save(path('server'))
      await client.save(path('client'))
      await client.toPublic().save(path('clients', 'client'))
    })

    it('work as clients of asynchronous sockets', async () => {
      const context = new Context()
      const socket = new Reply({ context, linger: 0 })
      curveServer(socket, { certificate: path('server'), allow: path('clients') })
      const peer = start('client', await socket.bind('tcp://127.0.0.1:*'), path('client'), path('server'))
      {
        using message = await types.Message.recv(socket, WAIT_OPTIONS)
        assert.deepEqual(
          ['User-Id', 'name'].map((each) => message.metadata(each)),
          [client.publicKey, 'client'],
        )
      }
      await socket.send('answer')
      assert.equal(await peer.waitForLine(), 'answer')
      context.close()
    })

    it('work as servers for asynchronous sockets', async () => {
      const context = new Context()
      const peer = start('server', path('server'), path('clients'))
      const socket = new Request({ context, linger: 0 })
      curveClient(socket, { serverKey: path('server'), certificate: path('client') })
      socket.connect(await peer.waitForLine())
      await socket.send('question')
      assert.equal(String(await socket.receive(WAIT_OPTIONS)), 'answer of C')
      assert.equal(await peer.waitForLine(), `${client.publicKey} client`)
      context.close()
    })

    it('reject unknown clients when they act as servers', async () => {
      const context = new Context()
      const peer = start('server', path('server'), path('clients'))
      const socket = new Request({ context, linger: 0 })
      curveClient(socket, { serverKey: path('server') })
      const { events } = socket
      socket.connect(await peer.waitForLine())
      for (let type = ''; type !== 'handshake:error:auth';) {
        ;({ type } = await events.receive(WAIT_OPTIONS))
        assert.notEqual(type, 'handshake')
      }
      context.close()
    })
  })

  describe('with their own certificates', () => {
    beforeEach(() => {
      saveInC(path('server'))
      saveInC(path('client'), { name: 'client of C' })
    })

    it('work as clients of zsock sockets', async () => {
      using auth = zauth.new(zctx.global())
      zauth.configureCurve(auth, '*', path())
      using own = zcert.load(path('server'))
      using socket = zsock.new(zmq.REP)
      zsock.setRcvtimeo(socket, WAIT_OPTIONS.timeout)
      zcert.apply(own, socket)
      zsock.setCurveServer(socket, 1)
      const port = zsock.bind(socket, 'tcp://127.0.0.1:*')
      const peer = start('client', `tcp://127.0.0.1:${port}`, path('client'), path('server'))
      const message = zmsg.recv(socket)
      assert.ok(message)
      const [frame] = zmsg.frames(message)
      using client = zcert.load(path('client'))
      assert.ok(frame)
      assert.deepEqual(
        ['User-Id', 'name'].map((each) => zframe.meta(frame, each)),
        [zcert.publicTxt(client), 'client of C'],
      )
      zmsg.destroy(message)
      zstr.send(socket, 'answer')
      assert.equal(await peer.waitForLine(), 'answer')
    })

    it('work as servers for zsock sockets', async () => {
      using client = zcert.load(path('client'))
      zcert.savePublic(client, path('clients', 'client'))
      const peer = start('server', path('server'), path('clients'))
      using server = zcert.load(path('server'))
      using socket = zsock.new(zmq.REQ)
      zsock.setRcvtimeo(socket, WAIT_OPTIONS.timeout)
      zcert.apply(client, socket)
      zsock.setCurveServerkey(socket, zcert.publicTxt(server))
      zsock.connect(socket, await peer.waitForLine())
      zstr.send(socket, 'question')
      assert.equal(zstr.recv(socket), 'answer of C')
      assert.equal(await peer.waitForLine(), `${zcert.publicTxt(client)} client of C`)
    })
  })
})
