// Scripts in which a client disconnects before an echo server has read its messages. A new client then
// connects, with the same routing id if the socket type has routing ids.

import assert from 'node:assert/strict'
import { upTo } from '../ends.ts'
import type { AnySocket, Script } from './script.ts'

type Setup = [server: string, options: object, client: string]

const SETUPS: [Setup, ...Setup[]] = [
  ['Router', {}, 'Dealer'],
  ['Router', { mandatory: true }, 'Dealer'],
  ['Reply', {}, 'Dealer'],
  ['Pair', {}, 'Pair'],
  ['Channel', {}, 'Channel'],
  ['Server', {}, 'Client'],
]

export async function departures(script: Script): Promise<void> {
  for (const each of SETUPS) await replaceClient(script, each)
}

async function replaceClient(script: Script, [type, options, clientType]: Setup): Promise<void> {
  const { random } = script
  // Do not overflow the queue on Windows, which discards a connection's buffered data after a reset
  const overflows = random.chance(40) && process.platform !== 'win32'
  const unread = overflows ? 60 : random.pick(0, 1, 3, 40)
  const dropsReplies = clientType === 'Dealer' && !('mandatory' in options)
  const server = script.open(type, {
    ...options,
    receiveHighWaterMark: overflows ? random.pick(1, 5) : 1000,
    sendHighWaterMark: dropsReplies ? 1000 : random.pick(2, 1000),
  })
  const disconnected = new Promise((resolve) => script.closeAtEnd(server.events).on('disconnect', resolve))
  const address = await script.bind(server, 'tcp')
  const startClient = async (texts: string[]): Promise<AnySocket> => {
    const client = script.open(clientType, clientType === 'Dealer' ? { routingId: 'fixed' } : {})
    const connected = new Promise((resolve) => script.closeAtEnd(client.events).on('handshake', resolve))
    client.connect(address)
    for (const each of texts) client.trySend(type === 'Reply' ? ['', each] : each)
    await connected
    return client
  }

  const texts = upTo(1 + unread).map(String)
  const old = await startClient(texts)
  const first = await server.receive()
  old.linger = 10_000
  old.close()
  if (!overflows) await disconnected
  const repliesEarly = random.chance(50)
  script.log.push(`left ${unread} unread; replies early: ${repliesEarly}`)
  const early = repliesEarly ? echo(server, first, texts.length + 1) : null
  if (early) script.start(early)
  if (early) await disconnected
  const successor = await startClient(['new'])
  const served = async (): Promise<void> => {
    while (String((await successor.receive()).at(-1)) !== 'new');
  }
  const [heard] = await Promise.all([early ?? echo(server, first, texts.length + 1), served()])
  assert.deepEqual(
    heard.filter((each) => each !== 'new'),
    texts,
  )
}

/** Replies to `count` messages, beginning with `first`, and resolves to their texts. */
async function echo(server: AnySocket, first: Buffer[], count: number): Promise<string[]> {
  const heard: string[] = []
  while (heard.length < count) {
    const message = heard.length === 0 ? first : await server.receive()
    const hasLabel = !Buffer.isBuffer(message.at(-1))
    heard.push(String(message.at(hasLabel ? 0 : -1)))
    const sent = hasLabel ? server.send(...(message as [Buffer])) : server.send(message)
    await sent.catch(({ code }) => assert.equal(code, 'EHOSTUNREACH'))
  }
  return heard
}
