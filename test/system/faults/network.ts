import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { until } from '../../helpers/until.ts'
import { type Host, INTERFACE, makeNetwork, type Network, plugIn, unplug } from '../../zbeacon/network.ts'
import { type Fault, Impossible } from './fault.ts'
import { Peer } from './peer.ts'

/** Faults in which the packets of a TCP connection are lost, so that neither side is notified. */

const PROGRAM = 'test/system/faults/children/fault-network.ts'
/**
 * The program's heartbeat interval plus its timeout, in milliseconds. A silent peer is disconnected after
 * this time.
 */
const PROMISE = 100 + 300

interface Situation {
  readonly server: Host
  readonly client: Host
  readonly serving: Peer
  asking: Peer
  readonly addresses: string[]
}

function link(host: Host, state: 'up' | 'down'): void {
  execFileSync('ip', ['-n', host.name, 'link', 'set', INTERFACE, state])
}

function on(host: Host): string[] {
  return ['ip', 'netns', 'exec', host.name]
}

function tryNetwork(): Network {
  try {
    return makeNetwork(2)
  } catch {
    throw new Impossible('no network namespaces can be made')
  }
}

function client({ client, addresses }: Pick<Situation, 'client' | 'addresses'>): Peer {
  return new Peer({ program: PROGRAM, args: ['client', ...addresses], by: on(client) })
}

async function inNetwork(run: (situation: Situation) => Promise<string>): Promise<string> {
  const network = tryNetwork()
  const [server, other] = network.hosts as [Host, Host]
  try {
    const any = `tcp://${server.address}:*`
    const serving = new Peer({ program: PROGRAM, args: ['server', any, any], by: on(server) })
    const addresses = (await serving.line()).split(' ').slice(1)
    const asking = client({ client: other, addresses })
    await asking.says('plain hello')
    const situation = { server, client: other, serving, asking, addresses }
    const seen = await run(situation)
    for (const each of [serving, situation.asking]) await each.kill()
    return seen
  } finally {
    network.remove()
  }
}

function count(peer: Peer, line: string): number {
  return peer.lines.filter((each) => each === line).length
}

/** Returns the milliseconds until a process reports its next disconnect. */
async function noticed(peer: Peer, before: number): Promise<number> {
  const start = performance.now()
  await until(() => count(peer, 'beating disconnect') > before, {
    description: 'heartbeats detect the disconnect',
  })
  return performance.now() - start
}

/** Changes the network, and returns the time until both sides have noticed. */
async function breaking({ serving, asking }: Situation, step: () => void): Promise<number> {
  const [one, other] = [count(serving, 'beating disconnect'), count(asking, 'beating disconnect')]
  step()
  const times = await Promise.all([noticed(serving, one), noticed(asking, other)])
  for (const each of [serving, asking]) assert.equal(count(each, 'plain disconnect'), 0)
  return Math.max(...times)
}

async function answered(asking: Peer, text: string): Promise<void> {
  await asking.says(`answer ${text}`)
  assert.equal(count(asking, `answer ${text}`), 1)
}

/** Breaks connections and restores them. Resolves to the time until the break was noticed. */
type Break = (situation: Situation, round: number) => Promise<number>

const cut: Break = async (situation, round) => {
  const time = await breaking(situation, () => link(situation.client, 'down'))
  situation.asking.tell(`cut ${round}`)
  link(situation.client, 'up')
  await answered(situation.asking, `cut ${round}`)
  return time
}

const vanishing: Break = async (situation, round) => {
  const time = await breaking(situation, () => unplug(situation.server))
  situation.asking.tell(`vanished ${round}`)
  plugIn(situation.server)
  await answered(situation.asking, `vanished ${round}`)
  return time
}

const halfOpen: Break = async (situation, round) => {
  const { client: host, serving } = situation
  const before = count(serving, 'beating disconnect')
  link(host, 'down')
  const noticing = noticed(serving, before)
  await situation.asking.kill()
  const time = await noticing
  link(host, 'up')
  situation.asking = client(situation)
  await situation.asking.says('plain hello')
  situation.asking.tell(`next ${round}`)
  await answered(situation.asking, `next ${round}`)
  return time
}

/** The network faults. They share a network, because creating one takes longer than breaking it. */
export const network: Fault[] = [
  {
    name: 'a network is cut, an interface vanishes, a client dies meanwhile (half-open connection)',
    promised:
      'heartbeats notice at both ends, without them nobody is told; sockets stay bound; what waited comes once; the next client is served',
    run: ({ long }) =>
      inNetwork(async (situation) => {
        const seen: string[] = []
        for (const [name, step] of Object.entries({ cut, vanished: vanishing, 'half open': halfOpen })) {
          const times: number[] = []
          for (let round = 0; round < (long ? 10 : 1); round++) times.push(await step(situation, round))
          seen.push(`${name}: noticed within ${Math.round(Math.max(...times))} ms`)
        }
        return `${seen.join(', ')} (promised: ${PROMISE} and a little)`
      }),
  },
]
