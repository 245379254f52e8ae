import { ConfigurationError } from '@czmq/remote'
import { Certificate } from 'czmq'
import { Agent, type AgentOptions } from '../agent/agent.ts'
import type { Device } from '../device/device.ts'
import { type DeviceFlags, loadInventory } from './devices.ts'
import { clearSignalExitCode, interruption, UsageError } from './ending.ts'
import { print } from './output.ts'

/** The command-line options of `agent`. */
export interface AgentFlags extends DeviceFlags {
  nameserver?: string[]
  address: string[]
  advertise?: string[]
  certificate?: string
  allowExposed?: true
  clients?: string
  insecure?: true
  maxMessageSize?: number
  service?: string
  lease?: number
  grace?: number
  fact?: (readonly [string, string])[]
  every?: number
}

/** `agent`: drives devices for remote programs until the process receives a signal. */
export async function agent(flags: AgentFlags): Promise<void> {
  const nameserver = resolveNameservers(flags)
  const { address, advertise, clients, insecure, service, lease, grace, every } = flags
  const { certificate: path, allowExposed } = flags
  const certificate = allowExposed && path ? await Certificate.load(path, { allowExposed }) : path
  const given = {
    advertise,
    certificate,
    clients,
    insecure,
    maxMessageSize: flags.maxMessageSize,
    service,
    lease,
    grace,
    every,
    facts: createFactsReader(flags),
  }
  const options = Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined))

  const devices = await loadInventory(flags)
  const started = await Agent.start({ ...options, nameserver, address, devices }).catch((error: unknown) => {
    throw error instanceof ConfigurationError ? new UsageError(error.message) : error
  })

  try {
    await Promise.race([started.registered, waitForInterrupt()])
    if (!interruption.aborted) await print(`${started.service} is at ${started.addresses.join(', ')}\n`)
    await waitForInterrupt()
  } finally {
    await started.close()
  }
  clearSignalExitCode()
}

/**
 * Returns the nameserver addresses. At least one is required, because programs find devices only through
 * nameservers.
 */
function resolveNameservers({ nameserver }: AgentFlags): string[] {
  const all =
    nameserver ?? (process.env.CZMQ_REMOTE_NAMESERVER ?? '').split(',').filter((each) => each !== '')
  if (all.length > 0) return all
  throw new UsageError('The agent needs a nameserver. Use --nameserver, or set CZMQ_REMOTE_NAMESERVER')
}

/** Builds the `facts` function, which runs one command for each `--fact`. */
function createFactsReader({ fact }: AgentFlags): AgentOptions['facts'] {
  if (fact === undefined) return undefined
  return async (device: Device) => {
    const facts: Record<string, string> = {}
    for (const [name, command] of fact) facts[name] = await device(command)
    return facts
  }
}

function waitForInterrupt(): Promise<void> {
  return new Promise((resolve) => {
    if (interruption.aborted) resolve()
    else interruption.addEventListener('abort', () => resolve(), { once: true })
  })
}
