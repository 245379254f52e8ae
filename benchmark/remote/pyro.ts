// Compares the CPU time of calls between Node and Pyro5 with Pyro5 alone: `npm run benchmark:remote -- pyro`.
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { formatInteger, formatTable, median } from '../measure.ts'

const CACHE = process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache')
const PYTHON = process.env.CZMQ_PYRO_PYTHON ?? join(CACHE, 'czmq/pyro5/bin/python')
const CALLS = 1000
/** The samples per run for short calls. Many short, interleaved samples are affected alike by other load. */
const SAMPLES_PER_RUN = 3
/** The number of discarded samples. V8 optimises a function after a few thousand calls. */
const WARM_UP_SAMPLES = 10

interface Peer {
  readonly child: ChildProcess
  line(): Promise<string>
}

interface Row {
  readonly title: string
  readonly count: number
  /** The caller, the gateway if there is one, and the service. */
  readonly peers: readonly [Peer, Peer | null, Peer]
  /** For each run, the CPU time per call of each peer, in microseconds. */
  readonly samples: number[][]
}

const children: ChildProcess[] = []

function start(command: string, args: readonly string[]): Peer {
  const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'inherit'] })
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  children.push(child)
  const line = async (): Promise<string> => {
    const next = await lines.next()
    if (next.done) throw new Error(`${args.join(' ')} has ended`)
    return next.value
  }
  return { child, line }
}

const node = (...args: string[]): Peer =>
  start(process.execPath, [
    '--import',
    import.meta.resolve('tsx'),
    join(import.meta.dirname, 'pyro-peer.ts'),
    ...args,
  ])
const python = (command: string, ...args: string[]): Peer =>
  start(command, [join(import.meta.dirname, 'pyro_peer.py'), ...args])
const hasModule = (command: string, module: string): boolean =>
  spawnSync(command, ['-c', `import ${module}`]).status === 0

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
    samples: [],
  })
  const zmq = ['python3', '/usr/bin/python3'].filter((each) => hasModule(each, 'zmq')).slice(0, 1)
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
  peer?.child.stdin?.write(`${count}\n`)
  return Number((await peer?.line()) ?? 0)
}

async function sample({ peers, count }: Row): Promise<number[]> {
  const times = (): Promise<number[]> => Promise.all(peers.map((each) => callAndReadCpuTime(each, 0)))
  const before = await times()
  await callAndReadCpuTime(peers[0], count)
  return (await times()).map((each, index) => (each - (before[index] ?? 0)) / count)
}

async function measure(rows: readonly Row[], discarded: number, kept: number): Promise<void> {
  for (let turn = -discarded; turn < kept; turn++)
    for (const each of rows) {
      if (process.stderr.isTTY) process.stderr.write(`${kept - turn} to go: ${each.title}\x1b[K\r`)
      const times = await sample(each)
      if (turn >= 0) each.samples.push(times)
    }
}

function print(rows: readonly Row[]): void {
  const times = ({ samples }: Row): number[] =>
    [0, 1, 2].map((index) => median(samples.map((each) => each[index] ?? 0)))
  const lines = rows.map((each) => [
    each.title,
    ...times(each).map((time, index) => (each.peers[index] ? formatInteger(time) : '—')),
    formatInteger(times(each).reduce((sum, time) => sum + time)),
  ])
  console.log(`\n${formatTable(['CPU µs per call', 'caller', 'gateway', 'service', 'sum'], lines)}`)
  const [[caller = 0, , daemon = 0] = [], [client = 0] = [], [, gateway = 0] = []] = rows.map(times)
  const goal = (title: string, ratio: number, maxRatio: number): string[] => [
    title,
    `${ratio.toFixed(2)} times`,
    ratio <= maxRatio ? 'reached' : 'missed',
  ]
  const goals = [
    goal("PyroClient: no more than Pyro5's caller", client / caller, 1),
    goal('the gateway: at most 1.25 times a Pyro5 daemon', gateway / daemon, 1.25),
  ]
  console.log(`\n${formatTable(['goal, with serpent', 'CPU time', ''], goals)}`)
}

/** Measures all rows in turn, after warming them up, and prints their medians. */
export async function comparePyro(runs: number): Promise<void> {
  if (!hasModule(PYTHON, 'Pyro5, msgpack')) {
    console.log(`\nPyro5 is not measured: ${PYTHON} lacks it or msgpack. See docs/internals/pyro.md`)
    return
  }
  try {
    const rows = await startRows()
    const short = rows.filter((each) => each.count === CALLS)
    const long = rows.filter((each) => each.count !== CALLS)
    await measure(short, WARM_UP_SAMPLES, SAMPLES_PER_RUN * runs)
    await measure(long, 2, runs)
    print(rows)
  } finally {
    for (const each of children.reverse()) each.kill('SIGKILL')
  }
}
