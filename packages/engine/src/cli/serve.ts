import { EngineService, type ServiceOptions } from '../host/service.ts'
import {
  type ConnectionFlags,
  NAMESERVER_VARIABLE,
  resolveCertificate,
  resolveNameservers,
} from './connection.ts'

/** The command-line flags of a host. */
export interface HostFlags
  extends ConnectionFlags,
    Partial<Omit<ServiceOptions, 'tags' | 'log' | keyof ConnectionFlags>> {
  tag?: string[]
  verbose?: true
  clients?: string
}

const NO_NAMESERVER_WARNING = `no nameserver is configured, so Engines.find cannot find this host. Set --nameserver or ${NAMESERVER_VARIABLE}`
const TERMINATION_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

/** Runs a host until the process receives a termination signal. */
export async function serve({ tag, verbose, address = [], ...options }: HostFlags): Promise<void> {
  const signalled = waitForSignal()
  const log = verbose ? (line: string) => void process.stderr.write(`${line}\n`) : undefined
  const [nameserver, certificate] = [resolveNameservers(options), await resolveCertificate(options)]
  const { advertise, clients, insecure, service, count, linger, grace } = options
  const host = await EngineService.start({
    address,
    ...(nameserver && { nameserver }),
    ...(advertise && { advertise }),
    ...(service && { service }),
    ...(linger !== undefined && { linger }),
    ...(grace !== undefined && { grace }),
    ...{ certificate, clients, insecure, count, tags: tag, log },
  })
  try {
    // Without a nameserver, there is no registration to wait for
    await Promise.race([nameserver ? host.registered : undefined, signalled])
    process.stdout.write(`engines are at ${host.addresses.join(', ')}\n`)
    if (!nameserver) process.stderr.write(`czmq-engine: ${NO_NAMESERVER_WARNING}\n`)
    await signalled
  } finally {
    await host.close()
  }
}

/** Resolves on the first termination signal. A second signal kills the process. */
function waitForSignal(): Promise<void> {
  return new Promise((resolve) => {
    const onSignal = () => {
      for (const each of TERMINATION_SIGNALS) process.removeListener(each, onSignal)
      resolve()
    }
    for (const each of TERMINATION_SIGNALS) process.on(each, onSignal)
  })
}
