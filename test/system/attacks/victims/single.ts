/**
 * Attacks single-peer and draft sockets, with a new socket for each input. `SINGLE` in the environment holds
 * the seed, the number of inputs and the types. The attackers run in this process, beside two honest sockets.
 */
import * as czmq from '../../../../src/index.ts'
import { Random } from '../../../helpers/random.ts'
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
 * Returns whether more inputs are needed. For a PAIR, both kinds of insiders must have connected, which few
 * manage on a busy machine.
 */
function shouldContinue(): boolean {
  const isUnderstood = !kinds.includes('Pair') || Object.keys(insiders).length === 2
  return begun < count || (!isUnderstood && begun < 20 * count)
}

async function attack(): Promise<void> {
  while (shouldContinue()) {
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

let ended = false
const talking = talk()
await Promise.all(Array.from({ length: CONCURRENT_ATTACKS }, attack))
ended = true
const answers = await talking
console.log(
  JSON.stringify({ done, leaks, breaches, insiders: Object.keys(insiders).sort(), answers: answers > 0 }),
)
for (const each of contexts.values()) each.close()
