import { deepEqual, equal, match, ok, rejects, throws } from 'node:assert/strict'
import { statSync, writeFileSync } from 'node:fs'
import { ConfigurationError, Context, Nameserver } from '@czmq/remote'
import { itOnLinux } from '../../../../test/helpers/linux.ts'
import { until } from '../../../../test/helpers/until.ts'
import { Agent, type AgentOptions, type Devices, devices } from '../../src/agent.ts'
import { Reply } from '../../src/device/reply.ts'
import { Cancelled, CommandFailed, type Device, Inventory, secret, Timeout } from '../../src/index.ts'
import { type Box, startBox } from '../bed/box.ts'
import { testFolder } from '../bed/folder.ts'
import { captureWarnings } from '../bed/warnings.ts'

const LEASE_MS = 600_000
const heartbeat = { timeout: 60_000 }

describe('devices used through an agent', () => {
  const { path, remove } = testFolder()
  const nameserver = `ipc://${path}/names`
  let names: Nameserver
  let box: Box
  let context: Context
  let agent: Agent
  let all: Devices
  let sw7: Device

  const startAgent = (options: Partial<AgentOptions> = {}): Promise<Agent> =>
    Agent.start({
      nameserver,
      address: `ipc://${path}/agent`,
      devices: Inventory.of([{ url: `telnet://127.0.0.1:${box.port}/cisco-ios`, name: 'sw7' }]),
      lease: LEASE_MS,
      heartbeat,
      ...options,
    })

  before(async () => {
    names = await Nameserver.start({ address: nameserver, grace: 10, heartbeat })
    box = await startBox({
      prompt: 'sw7#',
      other: 'sw7(config)#',
      commands: {
        configure: (talk) => {
          talk.prompt = 'sw7(config)#'
        },
        end: (talk) => {
          talk.prompt = 'sw7#'
        },
        show: ({ say }, what) =>
          say(what === 'version' ? 'Cisco IOS Software\r\n' : 'enable secret word\r\nend\r\n'),
        odd: ({ say }) => say('% The moon is full\r\n'),
        write: ({ say }) => say('The flash is busy\r\n'),
        login: async ({ ask, say }) => say(`${(await ask('Password for the licence: ')).length} letters\r\n`),
      },
    })
    context = new Context({ nameserver, heartbeat })
    agent = await startAgent({
      facts: async (device) => ({ version: (await device('version')).split('\n')[0] }),
    })
    all = devices(context)
    sw7 = all.get('sw7')
  })
  after(async () => {
    await context.close()
    await agent.close()
    await names.close()
    await box.stop()
    remove()
  })

  it('support detect(), backup() and save()', async () => {
    equal(await sw7.detect(), 'cisco-ios')
    equal(await sw7.backup(), 'enable secret word\nend')
    equal(await sw7.backup({ secrets: 'hide' }), 'enable secret <hidden>\nend')
    await rejects(sw7.save(), CommandFailed)
  })

  it('run commands for remote programs', async () => {
    match(await sw7('version'), /^Version 1\n/)
    const reply = await sw7.run('bogus')
    ok(reply instanceof Reply)
    deepEqual([reply.ok, reply.status, reply.command], [false, null, 'bogus'])
    equal(sw7.mode, 'privileged')
  })

  it('are one object for each context, so that their calls keep their order and state', () =>
    equal(devices(context).get('sw7'), sw7))

  it('fail with the same error classes as local devices', async () => {
    await rejects(sw7('bogus'), (error) => {
      ok(error instanceof CommandFailed)
      deepEqual([error.name, error.device, error.delivered], ['CommandFailed', 'sw7', true])
      match(error.screen, /% Invalid input/)
      match(error.reply.text, /% Invalid input/)
      return true
    })
    await rejects(sw7('ask Continue?', { timeout: 100 }), (error) => {
      ok(error instanceof Timeout)
      deepEqual([error.hop, error.delivered], [`127.0.0.1:${box.port}`, 'unknown'])
      match(error.screen, /Continue\?$/)
      return true
    })
  })

  it('fail a change after a likely refusal, unless the reply is a remark', async () => {
    await captureWarnings(() =>
      rejects(sw7.configure('odd', { save: true }), { name: 'CommandFailed', message: /nothing was saved/ }),
    )
    const [reply] = await sw7.configure('odd', { remarks: [/^% The moon is full/] })
    equal(reply?.ok, true)
  })

  it('can be configured remotely', async () => {
    const warnings = await captureWarnings(async () =>
      deepEqual(
        (await sw7.configure(['hostname sw7', 'version'])).map((each) => [
          each.command,
          each.ok,
          each.unclear,
        ]),
        [
          ['hostname sw7', true, false],
          ['version', false, true],
        ],
      ),
    )
    deepEqual(
      warnings.map((each) => each.slice(0, 38)),
      ['sw7: The reply to "version" is unclear'],
    )
    await rejects(sw7.configure('version', { onUnclear: 'stop' }), /is unclear/)
    await rejects(sw7.confirm(), { name: 'InvalidDriver' })
    await rejects(sw7.configure('version\nbogus', { remarks: [/^Version[\s\S]*/] }), (error) => {
      ok(error instanceof CommandFailed)
      deepEqual([error.reply.command, error.replies.length], ['bogus', 1])
      return true
    })
    // Invalid options fail as they do locally
    await rejects(sw7.configure('version', { confirm: -1 }), RangeError)
  })

  it('support the answers option with strings and secrets, and reject a slow pattern', async () => {
    for (const answer of ['letters', secret('letters')])
      match(await sw7('login', { answers: [[/licence: $/, answer]] }), /7 letters$/)
    // A slow pattern would block all of the agent's devices
    await rejects(sw7('login', { answers: [[/(a+)+$/, 'x']] }), TypeError)
  })

  it("ignore a command's maxOutput", async () =>
    match(await sw7('version', { maxOutput: 1 }), /^Version 1\n/))

  it('stop a command when its signal is aborted', async () => {
    const leaving = new AbortController()
    const asked = sw7('ask Proceed?', { signal: leaving.signal })
    await until(() => box.typed.includes('ask Proceed?'))
    leaving.abort()
    await rejects(asked, Cancelled)
    match(await sw7('version'), /^Version 1\n/)
  })

  it('support enter() and close(), but throw when rules is accessed', async () => {
    await sw7.enter('privileged')
    equal(sw7.mode, 'privileged')
    await sw7.close()
    equal(sw7.mode, null)
    throws(() => sw7.rules, /rules of sw7 can only be used in the agent's own program/)
  })

  it('publish facts that every client can read', async () => {
    for await (const { device } of all.watch()) if ('version' in device.facts) break
    deepEqual(await all.list(), [{ name: 'sw7', agent: agent.service, facts: { version: 'Version 1' } }])
  })

  it('reject with a RangeError if no agent has a device of that name', () =>
    rejects(all.get('sw8')('version'), { name: 'RangeError', message: 'No agent has a device "sw8"' }))

  it('stay usable if the inventory row of another device is invalid', async () => {
    const file = `${path}/devices.csv`
    const rows = [`sw1,telnet://127.0.0.1:${box.port},ios`, `sw2,telnet://127.0.0.1:${box.port},cisco-ois`]
    writeFileSync(file, ['name,url,platform', ...rows].join('\n'))
    const own = { address: `ipc://${path}/other`, service: '/agent/other' }
    const other = await startAgent({ ...own, devices: await Inventory.read(file) })
    try {
      await other.registered
      match(await all.get('sw1')('version'), /^Version 1\n/)
      await rejects(all.get('sw2')('version'), { name: 'InvalidInventory', message: /devices.csv:3: / })
      deepEqual(other.driving, ['sw1'])
    } finally {
      await other.close()
    }
  })

  itOnLinux('are protected at an IPC address by the umask, which an abstract name lacks', async () => {
    await rejects(startAgent({ address: 'ipc://@agent' }), ConfigurationError)
    const address = `${nameserver}-umask`
    const umask = process.umask(0o002)
    await using _shared = await startAgent({
      address,
      service: '/agent/umask',
      devices: Inventory.of([]),
    }).finally(() => process.umask(umask))
    equal(statSync(address.slice('ipc://'.length)).mode & 0o777, 0o775)
  })

  it('cannot be exposed over TCP without access control', async () => {
    const address = 'tcp://127.0.0.1:*'
    await rejects(startAgent({ address }), ConfigurationError)
    const free = { address, insecure: true, service: '/agent/free', devices: Inventory.of([]) }
    await (await startAgent(free)).close()
  })

  it("receive no commands once two thirds of the agent's lease have passed without a renewal", async () => {
    await agent.close()
    agent = await startAgent()
    match(await sw7('version'), /^Version 1\n/)
    await names.close()
    const { now } = Date
    try {
      Date.now = () => now() + LEASE_MS / 2
      match(await sw7('version'), /^Version 1\n/)
      Date.now = () => now() + (LEASE_MS * 2) / 3
      deepEqual(agent.driving, [])
      const { length } = box.typed
      const asked = sw7('version')
      await rejects(sw7('version', { signal: AbortSignal.timeout(300) }), Cancelled)
      equal(box.typed.length, length)
      names = await Nameserver.start({ address: nameserver, grace: 10, heartbeat })
      match(await asked, /^Version 1\n/)
    } finally {
      Date.now = now
    }
  })
})
