// Compares the CPU time of calls between Node and Pyro5 with Pyro5 alone: `npm run benchmark -- remote pyro`.
import { homedir } from 'node:os'
import { join } from 'node:path'
import { compareJobs, type Sample, warmUp } from '../method/compare.ts'
import {
  findPythonVersion,
  type RunningProgram as Peer,
  start,
  typeScriptProgram,
} from '../method/programs.ts'
import { selectRows } from '../method/settings.ts'
import { listContestants } from '../method/tables.ts'

const CACHE = process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache')
const PYTHON = process.env.CZMQ_PYRO_PYTHON ?? join(CACHE, 'czmq/pyro5/bin/python')
/** The minimum number of warm-up calls in the rows with short calls. */
const CALLS = 10_000
const TURNS_PER_RUN = 3

interface Row {
  readonly title: string
  /** The minimum number of warm-up calls. */
  readonly count: number
  /** The caller, the gateway if there is one, and the service. */
  readonly peers: readonly [Peer, Peer | null, Peer]
}

const node = (...args: string[]): Peer =>
  start(typeScriptProgram(join(import.meta.dirname, 'pyro-peer.ts')), ...args)
const python = (command: string, ...args: string[]): Peer =>
  start({ command, args: [join(import.meta.dirname, 'pyro_peer.py'), ...args] })

async function startRows(): Promise<Row[]> {
  const [daemon, service, echo] = [python(PYTHON, 'serve'), node('service'), node('echo')]
  const [uri, port] = [await daemon.line(), await echo.line()]
  const [address = '', nameserver = ''] = (await service.line()).split(' ')
  const gateway = node('gateway', nameserver)
  const gatewayUri = await gateway.line()
  const row = (title: string, count: number, ...peers: Row['peers']): Row => ({
    title,
    count,
    peers,
  })
  const zmq = ['python3', '/usr/bin/python3'].filter((each) => findPythonVersion(each, 'zmq')).slice(0, 1)
  return [
    ...['serpent', 'json', 'msgpack'].flatMap((each) => [
      row(`Pyro5 → Pyro5, ${each}`, CALLS, python(PYTHON, 'pyro', uri, each, 'add'), null, daemon),
      row(`PyroClient → Pyro5, ${each}`, CALLS, node('pyro', uri, each, 'add'), null, daemon),
      row(
        `Pyro5 → gateway → Node, ${each}`,
        CALLS,
        python(PYTHON, 'pyro', gatewayUri, each, 'add'),
        gateway,
        service,
      ),
    ]),
    row('Node → Node, own protocol', CALLS, node('own', address, '', 'add'), null, service),
    ...zmq.map((each) =>
      row('pyzmq with ZeroJSON 1.0 → Node', CALLS, python(each, 'pyzmq', address), null, service),
    ),
    row('bare node:net echo', CALLS, node('net', port), null, echo),
    row(
      'connecting to the gateway, and a call',
      200,
      python(PYTHON, 'pyro', gatewayUri, 'serpent', 'connect'),
      gateway,
      service,
    ),
    ...['serpent', 'msgpack'].flatMap((each) => [
      row(
        `PyroClient, echo of 1 MiB, ${each}`,
        each === 'serpent' ? 3 : 30,
        node('pyro', uri, each, 'bytes'),
        null,
        daemon,
      ),
      row(
        `PyroClient, echo of 100,000 floats, ${each}`,
        each === 'serpent' ? 1 : 10,
        node('pyro', uri, each, 'floats'),
        null,
        daemon,
      ),
    ]),
  ]
}

/** Tells a peer to make `count` calls. Returns the total CPU time of its process in microseconds. */
async function callAndReadCpuTime(peer: Peer | null, count: number): Promise<number> {
  peer?.write(String(count))
  return Number((await peer?.line()) ?? 0)
}

/** Returns the CPU time per call of each peer, in microseconds. */
async function measureTurn(peers: Row['peers'], count: number): Promise<Sample> {
  const readTimes = () => Promise.all(peers.map((each) => callAndReadCpuTime(each, 0)))
  const before = await readTimes()
  await callAndReadCpuTime(peers[0], count)
  const [caller = 0, gateway = 0, service = 0] = (await readTimes()).map(
    (each, index) => (each - (before[index] ?? 0)) / count,
  )
  return { caller, service, sum: caller + gateway + service, ...(peers[1] && { gateway }) }
}

/** Returns a table of the CPU time per call. The rows share their servers, so all runs use the same processes. */
export async function comparePyro(): Promise<string> {
  if (!['Pyro5', 'msgpack'].every((module) => findPythonVersion(PYTHON, module)))
    throw new Error(`${PYTHON} lacks Pyro5 or msgpack. See docs/internals/pyro.md`)
  const rows = Object.fromEntries((await startRows()).map((row) => [row.title, row]))
  const jobs: Record<string, () => Promise<Sample>> = {}
  for (const [title, { peers, count }] of selectRows(rows)) {
    const perTurn = await warmUp({ run: (calls) => callAndReadCpuTime(peers[0], calls) }, { warmUp: count })
    jobs[title] = () => measureTurn(peers, perTurn)
  }
  const columns = { caller: 'caller', gateway: 'gateway', service: 'service', sum: 'sum' }
  return listContestants({ title: 'CPU µs per call', columns }, await compareJobs(jobs, TURNS_PER_RUN))
}
