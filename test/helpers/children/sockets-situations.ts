/**
 * States of asynchronous sockets at thread exit. Each situation returns the objects that must stay reachable.
 */

import { absentPeer } from '../absent.ts'
import { temporaryFolder } from '../folder.ts'
import { freePort } from '../port.ts'

type Library = typeof import('../../../src/index.ts')
type Situation = (library: Library) => Promise<unknown>

/** An address at which nothing listens. */
const ABSENT_ENDPOINT = absentPeer()
/** The address of a peer that receives. */
const PEER_ENDPOINT = process.env.PEER ?? ABSENT_ENDPOINT
/** The address of a peer that sends endlessly. */
const SOURCE_ENDPOINT = process.env.SOURCE ?? ABSENT_ENDPOINT
/** The number of messages that are sent to the peer. */
export const MESSAGE_COUNT = 500

async function sendAll(
  library: Library,
  options: object,
  address = PEER_ENDPOINT,
): Promise<InstanceType<Library['Push']>> {
  const push = new library.Push({ sendHighWaterMark: 0, ...options })
  push.connect(address)
  for (let index = 0; index < MESSAGE_COUNT; index++) await push.send(String(index))
  return push
}

function ignore(promise: Promise<unknown>): void {
  promise.catch(() => undefined)
}

/** Creates idle connected sockets, which do not keep the process alive. */
const idle: Situation = async ({ Pull, Push }) => {
  const [pull, push] = [new Pull(), new Push()]
  push.connect(await pull.bind('tcp://127.0.0.1:*'))
  const received = pull.receive()
  await push.send('first')
  await received
  const waited = push.send('second')
  await pull.receive()
  await waited
  return [pull, push]
}

/** Situations in which the process exits by itself. */
export const idleSituations: Record<string, Situation> = {
  'idle sockets': idle,
  'an idle socket of its own context': async ({ Context, Pull }) => new Pull({ context: new Context() }),
  'sockets whose calls were aborted': async ({ Pull }) => {
    const pull = new Pull()
    await pull.bind('tcp://127.0.0.1:*')
    await pull.receive({ timeout: 5 }).catch(() => undefined)
    await pull.receive({ signal: AbortSignal.timeout(5) }).catch(() => undefined)
    return pull
  },
  'closed sockets': async (library) => {
    for (const each of (await idle(library)) as { close: () => void }[]) each.close()
  },
  'a dropped message': (library) => sendAll(library, { linger: 0 }, ABSENT_ENDPOINT),
  'a message that lingers for an absent peer': (library) =>
    sendAll(library, { linger: 200 }, ABSENT_ENDPOINT),
  'a context that is not blocky': async (library) => {
    library.context.blocky = false
    return sendAll(library, {}, ABSENT_ENDPOINT)
  },
}

/** Situations with an authenticator, which does not keep the process alive. */
const authenticatingSituations: Record<string, Situation> = {
  'an authenticator': async ({ Authenticator }) => new Authenticator(),
  'a client that was let in': async (library) => {
    const certificate = library.Certificate.generate()
    const [pull, push] = [new library.Pull(), new library.Push({ linger: 0 })]
    library.curveServer(pull, { certificate, allow: '*' })
    library.curveClient(push, { serverKey: certificate.publicKey })
    push.connect(await pull.bind('tcp://127.0.0.1:*'))
    await push.send('let in')
    await pull.receive()
    return [pull, push]
  },
  'an authenticator that never decides': async ({ Authenticator, Pull, Push }) => {
    const asked = new Promise((resolve) => {
      new Authenticator().use(() => new Promise(resolve))
    })
    const [pull, push] = [new Pull({ zapDomain: 'global' }), new Push({ linger: 0 })]
    push.connect(await pull.bind('tcp://127.0.0.1:*'))
    const waits = setInterval(() => undefined, 1000)
    await asked
    clearInterval(waits)
    return [pull, push]
  },
  'a reader of decisions that has left': async ({ Authenticator }) => {
    const authenticator = new Authenticator()
    const decisions = authenticator[Symbol.asyncIterator]()
    ignore(decisions.next())
    await decisions.return?.()
    return authenticator
  },
}
Object.assign(idleSituations, authenticatingSituations)

/** Situations whose messages must be delivered. */
export const lingeringSituations: Record<string, Situation> = {
  'messages of an open socket': (library) => sendAll(library, {}),
  'messages of a closed socket': async (library) => (await sendAll(library, {})).close(),
  'messages of a context of its own': (library) => sendAll(library, { context: new library.Context() }),
  'messages of a socket that lingers long enough': (library) => sendAll(library, { linger: 5000 }),
}

/** Situations that keep their thread alive. */
export const waitingSituations: Record<string, Situation> = {
  'a pending receive': async ({ Pull }) => {
    const pull = new Pull()
    await pull.bind('tcp://127.0.0.1:*')
    ignore(pull.receive())
  },
  'a pending iteration': async ({ Pull }) => {
    const iterate = async () => {
      for await (const message of new Pull()) if (!message) break
    }
    ignore(iterate())
  },
  'a pending decision': async ({ Authenticator }) => {
    const authenticator = new Authenticator()
    const iterate = async () => {
      for await (const decision of authenticator) if (!decision) break
    }
    ignore(iterate())
  },
  'a pending send': async ({ Push }) => ignore(new Push({ linger: 0 }).send('to nobody')),
  'a flood that comes in': async ({ Pull }) => {
    const pull = new Pull()
    pull.connect(SOURCE_ENDPOINT)
    const iterate = async () => {
      for await (const message of pull) if (!message) break
    }
    ignore(iterate())
  },
  'a flood that goes out': async ({ Push }) => {
    const push = new Push({ linger: 0 })
    push.connect(PEER_ENDPOINT)
    const flood = async () => {
      for (;;) await push.send('flood')
    }
    ignore(flood())
  },
}

/** Creates one of each other object that uses the event loop or its own thread. */
async function everything(library: Library) {
  const { Beacon, CertificateStore, Dealer, Gossip, Pull, Router, types, zauth, zctx, zproxy } = library
  const beacon = new Beacon({ port: await freePort('udp'), interface: '127.0.0.1' })
  beacon.subscribe()
  const [gossip, other] = [new Gossip(), new Gossip()]
  other.connect(await gossip.bind('tcp://127.0.0.1:0'))
  const proxy = new library.Proxy(new Router(), new Dealer({ linger: 0 }))
  await proxy.frontEnd.bind('tcp://127.0.0.1:*')
  const pulls = [new Pull(), new Pull()]
  for (const each of pulls) await each.bind('tcp://127.0.0.1:*')
  const observed = new Pull()
  const agents = [zauth.new(zctx.new()), zproxy.new()]
  const folder = temporaryFolder()
  const store = new CertificateStore(folder)
  return { beacon, gossip, other, proxy, pulls, observed, agents, store, loop: new types.Loop() }
}

async function readAll(iterable: AsyncIterable<unknown>): Promise<void> {
  for await (const each of iterable) if (!each) break
}

/** Starts a call that never finishes on each object of {@link everything}. */
const everythingBusy: Situation = async (library) => {
  const all = await everything(library)
  const { beacon, gossip, other, proxy, pulls, observed, store, loop } = all
  beacon.publish('here', { interval: 10 })
  other.publish('key', 'value')
  loop.timer(5, 0, () => undefined)
  for (const each of [library.poll(pulls), observed.events, gossip, beacon, store.changes()])
    ignore(readAll(each))
  for (const each of [proxy.run(), loop.run(), other.receive(), observed.receive()]) ignore(each)
  await new Promise((resolve) => setTimeout(resolve, 20))
  return all
}

export const situations: Record<string, Situation> = {
  ...idleSituations,
  'everything else, idle': everything,
  'everything else, busy': everythingBusy,
  ...lingeringSituations,
  ...waitingSituations,
  'a message that lingers for ever': (library) => sendAll(library, {}, ABSENT_ENDPOINT),
  'a socket made while the process ends': async ({ Push }) => {
    const push = new Push()
    process.on('exit', () => {
      process.stdout.write(`${push.closed} ${new Push().closed}\n`)
    })
    return push
  },
}
