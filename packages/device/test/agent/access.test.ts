import { equal, match, rejects } from 'node:assert/strict'
import { once } from 'node:events'
import { chmodSync, chownSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { connect } from 'node:net'
import { ConfigurationError, Context, invoke, Nameserver } from '@czmq/remote'
import { Certificate } from 'czmq'
import { describeOnLinux } from '../../../../test/helpers/linux.ts'
import { freePort } from '../../../../test/helpers/port.ts'
import { itIf } from '../../../../test/helpers/skip.ts'
import { until } from '../../../../test/helpers/until.ts'
import { DEVICE_INTERFACE } from '../../src/agent/messages.ts'
import { Agent, type AgentOptions, devices } from '../../src/agent.ts'
import { Inventory } from '../../src/index.ts'
import { czmqDevice } from '../bed/command.ts'

/** An id that has no account and no group. */
const UNUSED_ID = 54_321

describeOnLinux('access to an agent', () => {
  let top: string
  let names: Nameserver

  before(async () => {
    // TMPDIR may be a folder that other users cannot enter
    top = mkdtempSync('/tmp/device-test-')
    chmodSync(top, 0o755)
    names = await Nameserver.start({ address: `ipc://${top}/names`, grace: 10 })
  })
  after(async () => {
    await names.close()
    rmSync(top, { recursive: true })
  })

  function createFolder(mode: number, group = -1): string {
    const path = mkdtempSync(`${top}/case`)
    chownSync(path, -1, group)
    chmodSync(path, mode)
    return path
  }

  const start = (folder: string, options: Partial<AgentOptions>) =>
    Agent.start({
      nameserver: names.address,
      address: `ipc://${folder}/a`,
      devices: Inventory.of([]),
      ...options,
    })

  /** Resolves to 'started', or to the message with which the agent has refused to start. */
  async function tryStart(folder: string, umask: number, options: Partial<AgentOptions> = {}) {
    const previous = process.umask(umask)
    try {
      await using _agent = await start(folder, options)
      return 'started'
    } catch (error) {
      if (error instanceof ConfigurationError) return error.message
      throw error
    } finally {
      process.umask(previous)
    }
  }

  it('is refused if other users can write to a socket file, until its folder is private', async () => {
    const folder = createFolder(0o711)
    const address = [`ipc://${createFolder(0o700)}/a`, `ipc://${folder}/b`]
    match(await tryStart(folder, 0, { address }), /^Other users could connect to ipc:.*\/b .*mode 700/)
    await rejects(once(connect(`${folder}/b`), 'connect'), /ECONNREFUSED|ENOENT/)
    chmodSync(folder, 0o700)
    equal(await tryStart(folder, 0, { address }), 'started')
  })

  it('is protected by the umask, or by any folder above the file', async () => {
    equal(await tryStart(createFolder(0o777), 0o022), 'started')
    const inner = `${createFolder(0o700)}/inner`
    mkdirSync(inner, 0o755)
    symlinkSync(inner, `${top}/link`)
    equal(await tryStart(`${top}/link`, 0), 'started')
  })

  itIf('root', process.getuid?.() === 0)(
    "is refused for a group, except the user's private group",
    async () => {
      match(await tryStart(createFolder(0o2750, UNUSED_ID), 0o002), /^Other users/)
      equal(await tryStart(createFolder(0o2750, 0), 0o002), 'started')
    },
  )

  it('is refused unless callers are restricted, or insecure is set', async () => {
    const validate = () => null
    for (const [options, expected] of [
      [{ insecure: true }, /^started/],
      [{ rules: [] }, /^started/],
      [{ authentication: { validate, policy: 'required' } }, /^started/],
      [{ authentication: { validate } }, /^started/],
      [{ authentication: { validate, policy: 'optional' } }, /^Other users.*insecure: true/],
    ] as const)
      match(await tryStart(createFolder(0o755), 0, options), expected, JSON.stringify(options))
  })

  it('needs a token with authentication, unless the policy is optional', async () => {
    const certificate = Certificate.generate()
    const authentication = { validate: (name: string) => (name === 'ada' ? { name, roles: [] } : null) }
    const address = 'tcp://127.0.0.1:*'
    for (const [mode, options, isOpen] of [
      [0o700, { address }, false],
      [0o755, {}, false],
      [0o700, {}, false],
      [0o700, { address, insecure: true }, false],
      [0o700, { address, rules: [{ allow: 'call' }] }, false],
      [0o700, { authentication: { ...authentication, policy: 'optional' } }, true],
    ] as const) {
      const previous = process.umask(0)
      await using agent = await start(createFolder(mode), {
        certificate,
        authentication,
        ...options,
      }).finally(() => process.umask(previous))
      await using context = new Context({ timeout: 60_000, connectTimeout: 60_000 })
      const proxy = context.connect(`${agent.addresses[0]}#${certificate.publicKey}`, DEVICE_INTERFACE)
      await invoke(proxy, 'tables', [], { token: 'ada' })
      await rejects(invoke(proxy, 'tables', [], { token: 'eve' }), { name: 'AccessDenied' })
      const anonymous = invoke(proxy, 'tables', [])
      await (isOpen ? anonymous : rejects(anonymous, /needs a token/))
    }
  })

  it('must be restricted on TCP, even with a certificate', async () => {
    const options = { address: 'tcp://127.0.0.1:*', certificate: Certificate.generate() }
    for (const more of [{}, { clients: '*' }])
      await rejects(async () => {
        await using _agent = await start(top, { ...options, ...more })
      }, /Anybody who knows the public key/)
    await rejects(async () => {
      await using _agent = await start(top, { address: [`ipc://${top}/a`, options.address], rules: [] })
    }, /Anybody could connect/)
  })

  it('must be restricted on the command line too, with a private secret key', async () => {
    const file = `${top}/key`
    await Certificate.generate().save(file)
    chmodSync(`${file}_secret`, 0o444)
    const args = [
      'agent',
      '--host',
      `127.0.0.1:${await freePort('tcp')}`,
      '--nameserver',
      names.address,
      '--address',
      'tcp://127.0.0.1:*',
    ]
    match((await czmqDevice(args)).err, /Anybody could connect/)
    match((await czmqDevice([...args, '--certificate', file, '--clients', top])).err, /--allow-exposed/)
  })

  it('by exec() needs the rights to exec and run, to enter for sudo, and to transfer for input', async () => {
    const needs = { exec: {}, run: {}, enter: { sudo: true }, transfer: { read: () => null } }
    await using agent = await start(createFolder(0o700), {
      authentication: { validate: (name) => ({ name, roles: [] }) },
      rules: Object.keys(needs).map((method) => ({
        deny: 'call',
        users: [`no ${method}`],
        names: [`${DEVICE_INTERFACE}.${method}`],
      })),
      otherwise: 'allow',
    })
    await using context = new Context({ timeout: 60_000, connectTimeout: 60_000 })
    const proxy = context.connect(String(agent.addresses[0]), DEVICE_INTERFACE)
    for (const [method, options] of Object.entries(needs)) {
      const exec = (token: string) => invoke(proxy, 'exec', ['absent', 'id', options], { token })
      await rejects(exec(`no ${method}`), new RegExp(`may not call ${DEVICE_INTERFACE}.${method}`))
      await rejects(exec('ada'), /absent/)
    }
  })

  it('is refused for a legacyAddress on TCP', async () => {
    const legacyAddress = `tcp://127.0.0.1:${await freePort('tcp')}`
    match(await tryStart(createFolder(0o700), 0o022, { legacyAddress }), /connect to tcp:/)
  })

  it('is awaited, even for an unknown device, if no agent is running', async () => {
    await using context = new Context({ nameserver: names.address })
    await rejects(devices(context).get('sw8')('id', { signal: AbortSignal.timeout(300) }), {
      name: 'Cancelled',
    })
  })

  it("is not exclusive if the agent's address refuses the nameserver's connections", async () => {
    const startWithSw1 = (name: string, options: Partial<AgentOptions> = {}) =>
      start(createFolder(0o700), {
        service: `/agent/${name}`,
        lease: 600_000,
        devices: Inventory.of(['sw1', name].map((each) => ({ name: each, url: 'replay:///none' }))),
        ...options,
      })
    await using first = await startWithSw1('first', { advertise: `tcp://127.0.0.1:${await freePort('tcp')}` })
    await until(() => first.driving.includes('sw1'))
    await using second = await startWithSw1('second')
    await until(() => second.driving.includes('sw1'))
  })
})
