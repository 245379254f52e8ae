/**
 * Runs the dashboard with sample content until Ctrl-C: services under load, a host of engines, and an agent
 * with devices. One service fails, and one stops responding.
 *
 * Usage: npm run example -- dashboard [PORT]
 */
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { AccessDenied, Context, Nameserver } from '@czmq/remote'
import { HttpGateway } from '@czmq/remote/http'
import { startAgent } from './agent.ts'
import { startEngines } from './engines.ts'
import { startLoad } from './load.ts'
import { startServices } from './services.ts'

const interrupted = Promise.race(['SIGINT', 'SIGTERM'].map((signal) => once(process, signal)))
// Hosts and agents listen on sockets in a folder that only this user can open
const folder = await mkdtemp(join(tmpdir(), 'czmq-'))
try {
  await using names = await Nameserver.start({ address: 'tcp://127.0.0.1:*' })
  const nameserver = names.address
  await using context = new Context({ nameserver })
  // This gateway has no key, so its users must not run code on engines or commands on devices
  context.use(async ({ interface: name, method }, next) => {
    if (/^org\.czmq\.(engines|device)$/.test(name) && !['introspect', 'status', 'tables'].includes(method))
      throw new AccessDenied(`This example does not allow ${name}.${method}`)
    return next()
  })
  await using gateway = await HttpGateway.start({ context, port: Number(process.argv[2] ?? 0), grace: 0 })
  await using _services = await startServices(nameserver)
  await using _agent = await startAgent(nameserver, `ipc://${folder}/agent`)
  await using _engines = await startEngines(nameserver, `ipc://${folder}/engines`)
  await using _load = await startLoad(nameserver)
  console.log(`The dashboard is at ${gateway.url}`)
  await interrupted
} finally {
  await rm(folder, { recursive: true })
}
