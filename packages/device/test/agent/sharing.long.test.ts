import { deepEqual, equal, ok, rejects } from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { EventEmitter, once } from 'node:events'
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Context, type Hook, Nameserver } from '@czmq/remote'
import { until } from '../../../../test/helpers/until.ts'
import { chooseAgent } from '../../src/agent/choice.ts'
import { type Devices, devices } from '../../src/agent.ts'
import { ConnectionLost } from '../../src/index.ts'
import { type Box, startBox } from '../bed/box.ts'
import { withDaemonHook } from '../bed/daemon-hook.ts'
import { testFolder } from '../bed/folder.ts'

/**
 * Long enough that no lease or heartbeat expires during a test. To expire a lease, a test advances the
 * agent's clock and removes the agent's records from the nameserver.
 */
const LEASE_MS = 600_000
const heartbeat = { timeout: LEASE_MS }
const CLOCK = new URL('../bed/agent-clock.mjs', import.meta.url).href
/** The built command. Loading the TypeScript sources would take most of the time. */
const PROGRAM = join(import.meta.dirname, '../../dist/cli/main.js')

describe('agents that share devices', function () {
  this.timeout(300_000)
  const agents: ChildProcess[] = []
  const { path: folder, remove } = testFolder()
  let names: Nameserver
  let boxes: Box[]
  let context: Context
  let all: Devices
  /** The uptime that the nameserver reports. */
  let uptime = LEASE_MS
  let uptimeRequests = 0

  /** The nameserver delays the agents' claims and renewals until this promise resolves. */
  let registrationsAllowed: Promise<unknown> = Promise.resolve()
  const events = new EventEmitter()

  const controlNameserver: Hook = async ({ method }, next) => {
    if (method === 'register') await registrationsAllowed
    if (method !== 'stat') return next()
    uptimeRequests++
    return { ...Object(await next()), uptime }
  }
  const startNameserver = (): Promise<Nameserver> =>
    withDaemonHook(controlNameserver, () =>
      Nameserver.start({ address: `ipc://${folder}/names`, grace: 10, heartbeat }),
    )
  const clockFileOf = (agent: ChildProcess | undefined) =>
    join(folder, `clock-${agents.findIndex(({ pid }) => pid === agent?.pid)}`)

  before(async () => {
    names = await startNameserver()
    const pause = async () => void (await once(events, 'reply'))
    boxes = await Promise.all(
      Array.from({ length: 30 }, () =>
        startBox({ prompt: 'sw#', commands: { wait: () => new Promise(() => {}), pause } }),
      ),
    )
    const lines = boxes.map(({ port }, index) => `box${index},telnet://127.0.0.1:${port}\n`)
    writeFileSync(`${folder}/boxes.csv`, `name,url\n${lines.join('')}`)
    context = new Context({ nameserver: names.address, heartbeat, timeout: 60_000 })
    all = devices(context)
    for (const each of [0, 1, 2]) agents.push(start(each))
  })
  after(async () => {
    await context.close()
    for (const each of agents) await killAgent(each)
    await names.close()
    for (const each of boxes) await each.stop()
    remove()
  })

  /** Starts `czmq-device agent`. It reads facts constantly, so it tries to send as soon as it is resumed. */
  const start = (index: number): ChildProcess => {
    const places = ['--nameserver', names.address, '--address', `ipc://${folder}/${index}`]
    const facts = ['--fact', 'version=version', '--every', '50ms']
    const args = [
      'agent',
      '--inventory',
      `${folder}/boxes.csv`,
      ...places,
      ...facts,
      '--lease',
      `${LEASE_MS}ms`,
    ]
    const env = { ...process.env, CLOCK_OFFSET_FILE: join(folder, `clock-${index}`) }
    writeFileSync(env.CLOCK_OFFSET_FILE, '0')
    return spawn(process.execPath, ['--import', CLOCK, PROGRAM, ...args], {
      env,
      stdio: ['ignore', 'ignore', 'inherit'],
    })
  }

  /**
   * Waits until these agents drive all devices, and no device is about to be handed over: an agent that
   * started early has more than its share for a moment. Resolves to the agent of each device.
   */
  const areDrivenBy = async (wanted: readonly (ChildProcess | undefined)[]): Promise<Map<string, string>> => {
    const pids = wanted.map((each) => String(each?.pid)).sort()
    const agentOf = new Map<string, string>()
    for await (const { type, device } of all.watch()) {
      if (type === 'gone') agentOf.delete(device.name)
      else agentOf.set(device.name, device.agent)
      const found = [...new Set(agentOf.values())]
      if (agentOf.size < boxes.length || found.map(pidOf).sort().join() !== pids.join()) continue
      if ([...agentOf].every(([name, agent]) => chooseAgent(name, found) === agent)) break
    }
    return agentOf
  }

  const conflicts = (): string => boxes.flatMap((each) => each.conflicts).join()

  /**
   * Runs a command on each device. Uses a new client, because the shared client may have a call pending at a
   * suspended agent.
   */
  const areUsable = async (): Promise<void> => {
    await using own = new Context({ nameserver: names.address, heartbeat, timeout: 60_000 })
    const client = devices(own)
    const texts = await Promise.all(boxes.map((_, index) => client.get(`box${index}`)('version')))
    for (const text of texts) ok(text.startsWith('Version 1'))
  }

  const suspend = (agent: ChildProcess | undefined): Promise<void> => {
    agent?.kill('SIGUSR2')
    return until(() => existsSync(`${clockFileOf(agent)}.suspended`))
  }

  const resume = (agent: ChildProcess | undefined): Promise<void> =>
    until(() => agent?.kill('SIGCONT') === true && !existsSync(`${clockFileOf(agent)}.suspended`))

  const advanceClock = (agent: ChildProcess | undefined, ms: number): void => {
    const file = clockFileOf(agent)
    writeFileSync(`${file}.new`, String(Number(readFileSync(file, 'utf8')) + ms))
    renameSync(`${file}.new`, file)
  }

  /** Lets the lease of a killed or suspended agent expire, and waits until the others drive all devices. */
  const expire = async (
    agent: ChildProcess | undefined,
    others: readonly (ChildProcess | undefined)[],
  ): Promise<void> => {
    advanceClock(agent, LEASE_MS)
    const removeRecords = async () => {
      for (const { service, boot, data } of await context.list({}))
        if (pidOf(String(data?.agent ?? service)) === String(agent?.pid))
          await context.nameserver().unregister(service, boot)
    }
    // Remove the records repeatedly, because a renewal that was in transit can restore a record
    let isDone = false
    const driven = areDrivenBy(others).finally(() => {
      isDone = true
    })
    await Promise.all([driven, until(() => removeRecords().then(() => isDone), { interval: 100 })])
  }

  /**
   * Waits until an agent has checked all its devices. Each round of checks requests the nameserver's uptime.
   */
  const awaitChecks = async (): Promise<void> => {
    const wanted = uptimeRequests + 3
    await until(() => uptimeRequests >= wanted)
  }

  it('never control one device from two agents at once, even if an agent fails', async () => {
    const [first, second, third] = agents
    const agentOf = await areDrivenBy(agents)
    const ended = new AbortController()
    const traffic = boxes.map((_, index) => runCommandsInLoop(all, `box${index}`, ended.signal))
    const dying = boxes.findIndex((_, index) => pidOf(agentOf.get(`box${index}`)) === String(first?.pid))
    const asked = all.get(`box${dying}`)('wait')
    await until(() => boxes[dying]?.typed.includes('wait') === true)
    first?.kill('SIGKILL')
    // The command may have run, so it is not sent again
    await rejects(asked, { name: 'ConnectionLost', device: `box${dying}`, delivered: 'unknown' })
    await expire(first, [second, third])
    const paused = boxes.findIndex((_, index) => pidOf(agentOf.get(`box${index}`)) === String(second?.pid))
    const script = rejects(all.get(`box${paused}`)('pause\nversion', { timeout: LEASE_MS }), ConnectionLost)
    await until(() => boxes[paused]?.typed.includes('pause') === true)
    await suspend(second)
    await expire(second, [third])
    await areUsable()
    // When the agent resumes, it receives the prompt and could send its next line. Block its renewals, so
    // that it must detect the expired lease from its own clock
    registrationsAllowed = script.catch(() => {})
    events.emit('reply')
    await resume(second)
    await script
    await areDrivenBy([second, third])
    await areUsable()
    ended.abort()
    const counts = await Promise.all(traffic)
    deepEqual(
      counts.filter((each) => each === 0),
      [],
    )
    equal(boxes[dying]?.typed.filter((each) => each === 'wait').length, 1)
    equal(conflicts(), '')
  })

  it('respect existing leases after the nameserver has lost its records', async () => {
    const [, second, third] = agents
    const agentOf = await areDrivenBy([second, third])
    await suspend(second)
    await names.close()
    uptime = 0
    names = await startNameserver()
    await awaitChecks()
    advanceClock(third, LEASE_MS)
    await awaitChecks()
    uptime = LEASE_MS - 1
    await awaitChecks()
    const taken = (await all.list()).filter(({ name }) => pidOf(agentOf.get(name)) === String(second?.pid))
    deepEqual(taken, [])
    uptime = LEASE_MS
    advanceClock(second, LEASE_MS)
    await areDrivenBy([third])
    await resume(second)
    await areDrivenBy([second, third])
    equal(conflicts(), '')
  })

  it('hand their devices over when they shut down', async () => {
    const [, second, third] = agents
    second?.kill('SIGTERM')
    await areDrivenBy([third])
    await areUsable()
    equal(conflicts(), '')
    if (second) equal(await waitForExit(second), 0)
  })
})

/** The default name of an agent ends with its pid. */
function pidOf(agent = ''): string {
  return agent.slice(agent.lastIndexOf('/') + 1)
}

/** Runs a command and checks its output. Resolves to `false` if the agent or its lease was lost. */
async function runCommand(all: Devices, name: string): Promise<boolean> {
  try {
    ok((await all.get(name)('version')).startsWith('Version 1'))
    return true
  } catch (error) {
    if (error instanceof ConnectionLost) return false
    throw error
  }
}

/** Runs commands in a loop, and resolves to the number that succeeded. */
async function runCommandsInLoop(all: Devices, name: string, signal: AbortSignal): Promise<number> {
  let count = 0
  while (!signal.aborted) if (await runCommand(all, name)) count++
  return count
}

async function waitForExit(agent: ChildProcess): Promise<number | null> {
  if (agent.exitCode === null && agent.signalCode === null) await once(agent, 'exit')
  return agent.exitCode
}

async function killAgent(agent: ChildProcess): Promise<void> {
  agent.kill('SIGCONT')
  agent.kill('SIGKILL')
  await waitForExit(agent)
}
