/**
 * Attacks single-peer and draft sockets, with a new socket for each input. `SINGLE` in the environment holds
 * the seed, the number of inputs and the types. The attackers run in this process, beside two honest sockets.
 */
import * as czmq from '../../../../src/index.ts'
import { Random } from '../../../helpers/random.ts'
import { until } from '../../../helpers/until.ts'
import { Campaign, INSIDER_KEYS } from '../campaign.ts'
import { breaches, checkSender, INSIDER, insiders, PASSWORDS, recordBreach, type Target } from './report.ts'

const { Authenticator, Context, types, zmq } = czmq
const { seed, count, kinds } = JSON.parse(process.env.SINGLE ?? '{}') as {
  seed: number
  count: number
  kinds: [string, ...string[]]
}
const CONCURRENT_ATTACKS = 16
const insiderKey = zmq.z85Encode(INSIDER_KEYS.publicKey)
const knownUsers = new Map([INSIDER, insiderKey].map((each) => [each, INSIDER]))
const { publicKey, secretKey } = zmq.curveKeypair()
const serverKey = Buffer.from(zmq.z85Decode(publicKey)).toString('hex')
const MECHANISMS = {
  NULL: {},
  PLAIN: { plainServer: true },
  CURVE: { curveServer: true, curveSecretKey: secretKey },
}
type Mechanism = Target['mechanism']

const contexts = new Map(
  (Object.keys(MECHANISMS) as Mechanism[]).map((mechanism) => {
    const context = new Context()
    new Authenticator({ context, plain: PASSWORDS, curve: [insiderKey] })
    return [mechanism, context]
  }),
)
const leaks: string[] = []
let begun = 0
let done = 0

function open(type: string, mechanism: Mechanism): czmq.Socket {
  const Class: new (options: object) => czmq.Socket = Reflect.get(czmq, type)
  const socket = new Class({ context: contexts.get(mechanism), linger: 0, ...MECHANISMS[mechanism] })
  // A Radio has a smaller limit of its own, which it needs
  if (type !== 'Radio') socket.maxMessageSize = 100_000
  if (socket instanceof czmq.Dish) socket.join('a')
  return socket
}

/** Reads until the socket is closed. */
async function read(socket: czmq.Socket, type: string, mechanism: Mechanism): Promise<void> {
  try {
    if (socket instanceof czmq.Pair)
      for (;;) {
        using message = await types.Message.recv(socket)
        checkSender({ type, mechanism }, message.metadata('User-Id'), knownUsers)
      }
    if (Symbol.asyncIterator in socket) for await (const _ of socket as AsyncIterable<unknown>);
  } catch (error) {
    if (!socket.closed) recordBreach(`${type}: ${error}`)
  }
}

/**
 * Proves that the dialogues from which the inputs are derived are well-formed. It can take several, because a
 * dialogue may consist of commands only.
 */
async function waitForInsider(type: string, mechanism: Mechanism): Promise<void> {
  const random = new Random(seed)
  const isAccepted = async () => {
    using socket = open(type, mechanism)
    // Only the messages of a PAIR are checked for their sender
    if (type !== 'Pair') socket.events.on('handshake', () => Object.assign(insiders, { [mechanism]: 1 }))
    const target = { type, mechanism, address: await socket.bind('tcp://127.0.0.1:*'), serverKey }
    void read(socket, type, mechanism)
    await new Campaign([target], random.next()).sendValidDialogue(target)
    await new Promise(setImmediate)
    return mechanism in insiders
  }
  await until(isAccepted, { description: `${type} accepts an insider over ${mechanism}` })
}

async function attack(): Promise<void> {
  while (begun < count) {
    const random = new Random(seed + begun++)
    const type = random.pick(...kinds)
    const mechanism = random.pick('NULL', 'PLAIN', 'CURVE')
    const socket = open(type, mechanism)
    const address = await socket.bind('tcp://127.0.0.1:*')
    const reading = read(socket, type, mechanism)
    const campaign = new Campaign([{ type, mechanism, address, serverKey }], random.next())
    await campaign.attack(1)
    // Read the messages that have already arrived
    await new Promise(setImmediate)
    socket.close()
    await reading
    leaks.push(...campaign.leaks)
    done += campaign.total
  }
}

/** Exchanges messages between two honest sockets while the others are attacked. */
async function talk(): Promise<number> {
  const [left, right] = [new czmq.Pair({ linger: 0 }), new czmq.Pair({ linger: 0 })]
  left.connect(await right.bind('tcp://127.0.0.1:*'))
  let answers = 0
  while (!ended) {
    await left.send(`${answers}`)
    await right.send(await right.receive())
    if (String(await left.receive()) !== `${answers}`) recordBreach(`another answer than ${answers}`)
    answers++
  }
  left.close()
  right.close()
  return answers
}

for (const mechanism of ['PLAIN', 'CURVE'] as const) await waitForInsider(kinds[0], mechanism)
let ended = false
const talking = talk()
await Promise.all(Array.from({ length: CONCURRENT_ATTACKS }, attack))
ended = true
const answers = await talking
console.log(
  JSON.stringify({ done, leaks, breaches, insiders: Object.keys(insiders).sort(), answers: answers > 0 }),
)
for (const each of contexts.values()) each.close()
