import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { until } from '../../helpers/until.ts'
import { type Host, INTERFACE, makeNetwork, type Network, plugIn, unplug } from '../../zbeacon/network.ts'
import { type Fault, UnsupportedFault } from './fault.ts'
import { Peer } from './peer.ts'

/** Faults in which the packets of a TCP connection are lost, so that neither side is notified. */

const PROGRAM = 'test/system/faults/children/fault-network.ts'
/**
 * The program's heartbeat interval plus its timeout, in milliseconds. A silent peer is disconnected after
 * this time.
 */
const DETECTION_TIME_MS = 100 + 1500

interface Situation {
  readonly server: Host
  readonly client: Host
  readonly serving: Peer
  asking: Peer
  readonly addresses: string[]
}

function setLinkState(host: Host, state: 'up' | 'down'): void {
  execFileSync('ip', ['-n', host.name, 'link', 'set', INTERFACE, state])
}

function namespaceCommand(host: Host): string[] {
  return ['ip', 'netns', 'exec', host.name]
}

function tryNetwork(): Network {
  try {
    return makeNetwork(2)
  } catch {
    throw new UnsupportedFault('no network namespaces can be made')
  }
}

function client({ client, addresses }: Pick<Situation, 'client' | 'addresses'>): Peer {
  return new Peer({ program: PROGRAM, args: ['client', ...addresses], by: namespaceCommand(client) })
}

async function inNetwork(run: (situation: Situation) => Promise<string>): Promise<string> {
  const network = tryNetwork()
  const [server, other] = network.hosts as [Host, Host]
  try {
    const any = `tcp://${server.address}:*`
    const serving = new Peer({ program: PROGRAM, args: ['server', any, any], by: namespaceCommand(server) })
    const addresses = (await serving.line()).split(' ').slice(1)
    const asking = client({ client: other, addresses })
    await asking.waitForLine('plain hello')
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
async function timeDisconnect(peer: Peer, before: number): Promise<number> {
  const start = performance.now()
  await until(() => count(peer, 'beating disconnect') > before, {
    description: 'heartbeats detect the disconnect',
  })
  return performance.now() - start
}

/** Changes the network, and returns the time until both sides have noticed. */
async function timeDisruption({ serving, asking }: Situation, step: () => void): Promise<number> {
  const [one, other] = [count(serving, 'beating disconnect'), count(asking, 'beating disconnect')]
  step()
  const times = await Promise.all([timeDisconnect(serving, one), timeDisconnect(asking, other)])
  for (const each of [serving, asking]) assert.equal(count(each, 'plain disconnect'), 0)
  return Math.max(...times)
}

async function waitForReply(asking: Peer, text: string): Promise<void> {
  await asking.waitForLine(`answer ${text}`)
  assert.equal(count(asking, `answer ${text}`), 1)
}

/** Breaks connections and restores them. Resolves to the time until the break was noticed. */
type Break = (situation: Situation, round: number) => Promise<number>

const cut: Break = async (situation, round) => {
  const time = await timeDisruption(situation, () => setLinkState(situation.client, 'down'))
  situation.asking.sendLine(`cut ${round}`)
  setLinkState(situation.client, 'up')
  await waitForReply(situation.asking, `cut ${round}`)
  return time
}

const vanishing: Break = async (situation, round) => {
  const time = await timeDisruption(situation, () => unplug(situation.server))
  situation.asking.sendLine(`vanished ${round}`)
  plugIn(situation.server)
  await waitForReply(situation.asking, `vanished ${round}`)
  return time
}

const halfOpen: Break = async (situation, round) => {
  const { client: host, serving } = situation
  const before = count(serving, 'beating disconnect')
  setLinkState(host, 'down')
  const noticing = timeDisconnect(serving, before)
  await situation.asking.kill()
  const time = await noticing
  setLinkState(host, 'up')
  situation.asking = client(situation)
  await situation.asking.waitForLine('plain hello')
  situation.asking.sendLine(`next ${round}`)
  await waitForReply(situation.asking, `next ${round}`)
  return time
}

/** The network faults. They share a network, because creating one takes longer than breaking it. */
export const networkFaults: Fault[] = [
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
        return `${seen.join(', ')} (promised: ${DETECTION_TIME_MS} and a little)`
      }),
  },
]
