import { deepEqual, equal, ok, rejects } from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Context, Nameserver } from '@czmq/remote'
import { until } from '../../../../test/helpers/until.ts'
import { chooseAgent } from '../../src/agent/choice.ts'
import { type Devices, devices } from '../../src/agent.ts'
import { ConnectionLost } from '../../src/index.ts'
import { type Box, startBox } from '../bed/box.ts'
import { testFolder } from '../bed/folder.ts'

const LEASE_MS = 3000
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

  before(async () => {
    names = await Nameserver.start({ address: `ipc://${folder}/names`, grace: 10 })
    boxes = await Promise.all(
      Array.from({ length: 30 }, () =>
        startBox({ prompt: 'sw#', commands: { wait: () => new Promise(() => {}) } }),
      ),
    )
    const lines = boxes.map(({ port }, index) => `box${index},telnet://127.0.0.1:${port}\n`)
    writeFileSync(`${folder}/boxes.csv`, `name,url\n${lines.join('')}`)
    const heartbeat = { interval: 200, timeout: 1500 }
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
    return spawn(process.execPath, [PROGRAM, ...args], { stdio: ['ignore', 'ignore', 'inherit'] })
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

  /** Waits until each device has answered. An agent that stalls loses its lease, and with it a command. */
  const areUsable = async (): Promise<void> => {
    await Promise.all(boxes.map((_, index) => until(() => runCommand(all, `box${index}`))))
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
    await areDrivenBy([second, third])
    second?.kill('SIGSTOP')
    await areDrivenBy([third])
    await areUsable()
    second?.kill('SIGCONT')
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
    await areDrivenBy([second, third])
    const stopped = performance.now()
    second?.kill('SIGSTOP')
    const { address } = names
    await names.close()
    names = await Nameserver.start({ address, grace: 10 })
    await areDrivenBy([third])
    ok(performance.now() - stopped > (LEASE_MS * 2) / 3)
    second?.kill('SIGCONT')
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
