// The programs of the dashboard benchmark: `nameserver`, `services NAMESERVER FIRST LAST HEARTBEAT` and
// `gateway NAMESERVER`. `nameserver curve` makes all of them use CURVE. Each prints an address, and exits
// when stdin closes. Each line on stdin is a command, or empty. The reply is the program's CPU time in
// milliseconds and its number of daemons.

import { createInterface } from 'node:readline'
import { Context, Daemon, Nameserver, type Remote } from '@czmq/remote'
import { HttpGateway } from '@czmq/remote/http'
import { Certificate, context } from 'czmq'

type Worker = Record<string, () => string>

const METHODS = ['create', 'read', 'update', 'remove', 'list']
const ADDRESS = 'tcp://127.0.0.1:*'
/** The `fail` command affects every nth instance. */
const FAILING_EVERY_NTH = 50
/** Each second's calls are spread over this many batches. */
const BATCHES_PER_SECOND = 10

const [role, nameserver = '', first, last, interval] = process.argv.slice(2)
const curve =
  nameserver === 'curve' || nameserver.includes('#') ? { certificate: Certificate.generate() } : {}
const proxies: Remote<Worker>[] = []
let isFailing = false

function createWorker(index: number): Worker {
  const run = (): string => {
    if (isFailing && index % FAILING_EVERY_NTH === 1) throw new Error('The database does not respond')
    return 'done'
  }
  return Object.fromEntries(METHODS.map((each) => [each, run]))
}

/** Starts the daemons, each on its own port, and calls each of their methods once. */
async function startDaemons(): Promise<void> {
  const quietOptions = { heartbeat: { interval: 0 }, peerInterval: 10_000 }
  const client = new Context({ timeout: 60_000, connectTimeout: 60_000, ...quietOptions })
  const heartbeat = { interval: Number(interval) }
  // Share the context, or each daemon with a certificate starts two threads. Without a certificate, passing
  // `context` would make the daemon use libzmq
  const secured = curve.certificate ? { ...curve, context } : {}
  for (let index = Number(first); index <= Number(last); index++) {
    const about = { service: `/worker/${index}`, metadata: [`rack-${index % 20}`], metrics: true }
    const daemon = await Daemon.start({ address: ADDRESS, nameserver, heartbeat, ...about, ...secured })
    daemon.provide('com.foo.worker', createWorker(index))
    const proxy = client.connect<Worker>(withKey(daemon.address), 'com.foo.worker')
    await Promise.all([daemon.registered, ...METHODS.map(async (each) => proxy[each]?.())])
    proxies.push(proxy)
  }
}

function withKey(address: string): string {
  return curve.certificate ? `${address}#${curve.certificate.publicKey}` : address
}

/** Calls each daemon once a second, cycling through the methods. */
function callAll(): void {
  let batch = 0
  setInterval(() => {
    const method = METHODS[Math.floor(++batch / BATCHES_PER_SECOND) % METHODS.length] ?? ''
    const due = proxies.filter((_, index) => index % BATCHES_PER_SECOND === batch % BATCHES_PER_SECOND)
    void Promise.allSettled(due.map(async (each) => each[method]?.()))
  }, 1000 / BATCHES_PER_SECOND)
}

// The same limit as `czmq-remote http` sets
context.maxSockets = 10_000
if (role === 'services') console.log(nameserver)
else if (role === 'gateway')
  console.log(
    (await HttpGateway.start({ context: new Context({ nameserver, ...curve }), insecure: true })).url,
  )
else console.log(withKey((await Nameserver.start({ address: ADDRESS, ...curve })).address))
for await (const command of createInterface({ input: process.stdin })) {
  if (command === 'start') void startDaemons()
  if (command === 'call') callAll()
  if (command === 'fail') isFailing = true
  const { user, system } = process.cpuUsage()
  console.log(JSON.stringify({ cpu: (user + system) / 1000, daemons: proxies.length }))
}
process.exit()
