import { EngineService, type ServiceOptions } from '../host/service.ts'
import { type ConnectionFlags, certificateOf, nameserversOf, VARIABLE } from './connection.ts'

/** The command-line flags of a host. */
export interface HostFlags
  extends ConnectionFlags,
    Partial<Omit<ServiceOptions, 'tags' | 'log' | keyof ConnectionFlags>> {
  tag?: string[]
  verbose?: true
  clients?: string
}

const NOT_REGISTERED = `the host registers at no nameserver, so programs need its address; set --nameserver or ${VARIABLE}`
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

/** Runs a host until the process receives a termination signal. */
export async function serve({ tag, verbose, address = [], ...options }: HostFlags): Promise<void> {
  const signalled = signal()
  const log = verbose ? (line: string) => void process.stderr.write(`${line}\n`) : undefined
  const [nameserver, certificate] = [nameserversOf(options), await certificateOf(options)]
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
    if (!nameserver) process.stderr.write(`czmq-engine: ${NOT_REGISTERED}\n`)
    await signalled
  } finally {
    await host.close()
  }
}

/** Resolves on the first termination signal. A second signal kills the process. */
function signal(): Promise<void> {
  return new Promise((resolve) => {
    const caught = () => {
      for (const each of SIGNALS) process.removeListener(each, caught)
      resolve()
    }
    for (const each of SIGNALS) process.on(each, caught)
  })
}
