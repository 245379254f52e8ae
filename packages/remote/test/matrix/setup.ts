import { Certificate } from 'czmq'
import { Forwarder } from '../../../../test/helpers/forwarder.ts'
import { freePort } from '../../../../test/helpers/port.ts'
import { Context, Daemon, type DaemonOptions, type Hook, Nameserver } from '../../src/index.ts'
import { LONG_TIMEOUTS } from '../helpers/fixtures.ts'
import { Caller } from './caller.ts'
import type { Cell } from './cell.ts'
import { type Backend, INTERFACE, provideService } from './service.ts'
import type { Client, Closable } from './ways.ts'

/** The parts of a cell that an ending can act on. All calls to the daemon pass through the forwarder. */
export interface Setup {
  readonly cell: Cell
  readonly daemon: Daemon
  readonly forwarder: Forwarder
  readonly client: Client
  readonly caller: Caller
  /** Starts a second daemon with the same service. */
  readonly startSpare: () => Promise<unknown>
}

/** Registers something that is closed after the cell. */
export type Own = <T extends Closable>(closable: T) => T

/** A time that no test reaches. */
export const NEVER_MS = 600_000

const SERVER = { address: 'tcp://127.0.0.1:*', heartbeat: { timeout: NEVER_MS } }

/** Starts the servers and the client of a cell. */
export async function setUp(cell: Cell, own: Own): Promise<Setup> {
  const { way, payload, ending } = cell
  const names = way.gateway || ending.hasSpare ? own(await Nameserver.start(SERVER)) : undefined
  const registration = names && { nameserver: names.address }
  const backend = payload.isNested && (await startBackend(cell, own))
  const certificate = way.isSecure && Certificate.generate()
  const startService = async (options: Partial<DaemonOptions>, hook?: Hook): Promise<Daemon> => {
    const common = {
      ...SERVER,
      ...registration,
      ...(certificate && { certificate }),
      linger: NEVER_MS,
      grace: 1,
    }
    const daemon = own(await Daemon.start({ ...common, ...options }))
    if (hook) daemon.use((invocation, next) => (isOfService(invocation) ? hook(invocation, next) : next()))
    provideService(daemon, cell, ending.method ?? {}, backend)
    await daemon.registered
    return daemon
  }

  const forwarder = own(new Forwarder())
  const advertise = await forwarder.start(ending.closesPort ? await freePort('tcp') : 0)
  const daemon = await startService(
    { ...(names && { service: '/first', advertise }), ...ending.daemon },
    ending.createHook?.(cell),
  )
  forwarder.backends = [daemon.address]

  const times = { ...LONG_TIMEOUTS, patience: NEVER_MS, linger: NEVER_MS }
  const context = own(new Context({ ...times, ...registration, ...ending.context }))
  context.token = 'admin'
  if (payload.hasHook) context.use((_, next) => cell.waitForFiles().then(next))
  const address = advertise + (certificate ? `#${certificate.publicKey}` : '')
  const client = await way.connect(context, cell, names ? undefined : address)
  if (client.gateway) own(client.gateway)
  const startSpare = (): Promise<unknown> => startService({ service: '/spare' })
  return { cell, daemon, forwarder, client: own(client), caller: new Caller(cell, client), startSpare }
}

/** Whether a call is to one of the service's own methods. The `introspect` calls of gateways do not count. */
function isOfService(invocation: Parameters<Hook>[0]): boolean {
  return invocation.interface === INTERFACE && invocation.method !== 'introspect'
}

async function startBackend(cell: Cell, own: Own): Promise<Backend> {
  const daemon = own(await Daemon.start({ ...SERVER, grace: 1 }))
  provideService(daemon, cell, {})
  return { address: daemon.address, context: own(new Context(LONG_TIMEOUTS)) }
}
