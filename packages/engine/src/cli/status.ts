import { Context, type Remote } from '@czmq/remote'
import type { Identity } from 'czmq'
import { alignColumns, escapeControls } from '../../../shared/src/terminal.ts'
import { ENGINES_INTERFACE, type EnginesApi, type HostStatus } from '../host/service-api.ts'
import {
  type ConnectionFlags,
  DEFAULT_NAMESERVER,
  NAMESERVER_VARIABLE,
  resolveCertificate,
  resolveNameservers,
} from './connection.ts'

/** The flags that select the hosts to contact. */
export interface ClientFlags extends ConnectionFlags {
  at?: string
}

interface Hosts {
  readonly context: Context
  readonly services: readonly string[]
}

/**
 * Looks up the hosts. If the nameserver from the environment variable yields no hosts, the default nameserver
 * is asked too, because the variable may be meant for another command.
 */
async function findHosts(flags: ConnectionFlags, certificate: Identity | undefined): Promise<Hosts> {
  const nameserver = resolveNameservers(flags)
  const chosen = lookUpHosts(nameserver ?? [DEFAULT_NAMESERVER], certificate)
  if (flags.nameserver || !nameserver) return chosen
  const first = await chosen.catch(() => null)
  if (first?.services.length) return first
  const fallback = await lookUpHosts([DEFAULT_NAMESERVER], certificate).catch(() => null)
  const isUsed = Boolean(fallback?.services.length)
  await (isUsed ? first : fallback)?.context.close()
  const instead = isUsed ? `. Using ${DEFAULT_NAMESERVER} instead` : ''
  process.stderr.write(`czmq-engine: no host was found with ${NAMESERVER_VARIABLE}${instead}\n`)
  return isUsed && fallback ? fallback : chosen
}

async function lookUpHosts(nameserver: string[], certificate: Identity | undefined): Promise<Hosts> {
  const context = new Context({ certificate, nameserver })
  try {
    return { context, services: (await context.lookup(ENGINES_INTERFACE)).map(({ service }) => service) }
  } catch (error) {
    await context.close()
    throw error
  }
}

/** Runs an action on each host. If it fails on some hosts, throws one error that lists them all. */
async function forEachHost(
  { at, ...flags }: ClientFlags,
  action: (host: Remote<EnginesApi>) => Promise<void>,
): Promise<void> {
  const certificate = await resolveCertificate(flags)
  const { context, services } =
    at === undefined
      ? await findHosts(flags, certificate)
      : { context: new Context({ certificate }), services: [] }

  try {
    if (at !== undefined) await action(context.connect<EnginesApi>(at, ENGINES_INTERFACE))
    const results = await Promise.allSettled(
      services.map(async (service) =>
        action(await context.locate<EnginesApi>(ENGINES_INTERFACE, { service })),
      ),
    )

    const problems = results.flatMap((result, index) =>
      result.status === 'rejected' ? [`${services[index]}: ${(result.reason as Error).message}`] : [],
    )
    if (problems.length > 0) throw new Error(problems.join('\n'))
  } finally {
    await context.close()
  }
}

/** Implements `status`: prints each host and its engines. */
export async function printStatus({ json, ...flags }: ClientFlags & { json?: true }): Promise<void> {
  await forEachHost(flags, async (host) => {
    const status = await host.status()
    process.stdout.write(`${json ? JSON.stringify(status) : formatStatus(status)}\n`)
  })
}

function formatStatus({ service, tags, languages, count, engines }: HostStatus): string {
  const offered = Object.entries(languages).map(([language, version]) => `${language} ${version}`)
  const tagList = tags.length > 0 ? ` [${tags.join(', ')}]` : ''
  const engineCount = count === 1 ? '1 engine' : `${count} engines`
  const head = `${service}${tagList}: ${engineCount} for each program, ${offered.join(' or ')}`
  if (process.stdout.isTTY) return [escapeControls(head), ...formatEngineTable(engines)].join('\n')
  const lines = engines.map(({ language, version, pid, done, failed, waiting, memory, session }) => {
    const name = `${language} ${version}`.padEnd(16)
    const work = `${String(done).padStart(9)} tasks done${failed ? `, ${failed} failed` : ''}  ${waiting > 0 ? 'busy' : 'idle'}`
    const size = `${Math.round(memory / 2 ** 20)} MiB`.padStart(9)
    return `  ${name} pid ${String(pid).padEnd(8)}${work}${size}${session && `  session ${session}`}`
  })
  return [head, ...lines].join('\n')
}

function formatEngineTable(engines: HostStatus['engines']): string[] {
  if (engines.length === 0) return []
  const rows = engines.map(({ language, version, pid, done, failed, waiting, memory, session }) => [
    `${language} ${version}`,
    String(pid),
    String(done),
    String(failed ?? ''),
    waiting > 0 ? 'busy' : 'idle',
    `${Math.round(memory / 2 ** 20)} MiB`,
    session,
  ])
  const headings = ['ENGINE', 'PID', 'TASKS DONE', 'FAILED', 'STATE', 'MEMORY', 'SESSION']
  return alignColumns([headings, ...rows]).map((line) => `  ${line}`)
}

/** Implements `end`: stops a session's engines on all hosts. */
export async function endSession(session: string, flags: ClientFlags): Promise<void> {
  let ended = 0
  await forEachHost(flags, async (host) => {
    if (await host.end(session)) ended++
  })
  if (ended === 0) throw new Error(`No host has a session named ${session}`)
}
