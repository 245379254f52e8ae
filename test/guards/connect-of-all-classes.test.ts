import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { networkInterfaces } from 'node:os'
import * as czmq from '../../src/index.ts'
import { hasDrafts } from '../../src/raw/io/libzmq-build.ts'
import * as draft from '../../src/sockets/draft/index.ts'
import { freePort } from '../helpers/port.ts'
import { itIf } from '../helpers/skip.ts'
import { closeAll, open } from '../sockets/ends.ts'

const { Dealer, Pair, Publisher, Pull, Push, Reply, Request, Router, Subscriber, XPublisher, XSubscriber } =
  czmq
const { Channel, Client, Dish, Gather, Peer, Radio, Scatter, Server } = draft
const STABLE = [
  Dealer,
  Pair,
  Publisher,
  Pull,
  Push,
  Reply,
  Request,
  Router,
  Subscriber,
  XPublisher,
  XSubscriber,
]
const DRAFTS = hasDrafts() ? [Channel, Client, Dish, Gather, Peer, Radio, Scatter, Server] : []
const CLASSES: (new () => czmq.Socket)[] = [...STABLE, ...DRAFTS]

const hasIpv6 = Object.values(networkInterfaces())
  .flat()
  .some((each) => each?.address === '::1')
const itWithCurve = (title: string, body: () => Promise<void>) =>
  itIf('CURVE in libzmq', czmq.zsys.hasCurve())(title, body)

for (const Class of CLASSES)
  describe(`connect of a ${Class.name}`, () => {
    afterEach(closeAll)

    itWithCurve('makes a later key fail with EBUSY', async () => {
      const socket = open(new Class())
      socket.connect(`tcp://127.0.0.1:${await freePort('tcp')}`)
      const curveServerKey = czmq.zmq.curveKeypair().publicKey
      assert.throws(() => Object.assign(socket, { curveServerKey }), { code: 'EBUSY' })
    })

    itWithCurve('refuses CURVE without a server key', async () => {
      const { publicKey, secretKey } = czmq.zmq.curveKeypair()
      const socket = Object.assign(open(new Class()), {
        curvePublicKey: publicKey,
        curveSecretKey: secretKey,
      })
      const address = `tcp://127.0.0.1:${await freePort('tcp')}`
      assert.throws(() => socket.connect(address), { code: 'EINVAL', message: /curveServerKey/ })
    })

    itIf('IPv6', hasIpv6)('reaches an IPv6 address', async () => {
      await using server = createServer((client) => client.destroy()).listen(0, '::1')
      await once(server, 'listening')
      open(new Class()).connect(`tcp://[::1]:${(server.address() as AddressInfo).port}`)
      await once(server, 'connection')
    })
  })
