import { deepEqual, doesNotMatch, equal, match, rejects } from 'node:assert/strict'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { inspect } from 'node:util'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { itOnLinux } from '../../../../test/helpers/linux.ts'
import { freePort } from '../../../../test/helpers/port.ts'
import { skipWithout } from '../../../../test/helpers/skip.ts'
import { SSHD_USER } from '../../../../test/helpers/sshd-account.ts'
import { until } from '../../../../test/helpers/until.ts'
import {
  type Device,
  type DeviceOptions,
  device,
  Inventory,
  type Place,
  secret,
  type Target,
} from '../../src/index.ts'
import { testFolder } from '../bed/folder.ts'
import { HAS_FRR, startRouter } from '../bed/frr.ts'
import { type PasswordOptions, type PasswordServer, startPasswordServer } from '../bed/passwords.ts'
import { describeChildProcesses } from '../bed/processes.ts'
import { HAS_SSHD, type Sshd, startSshd } from '../bed/sshd.ts'

describeWith('sshd', HAS_SSHD, 'connecting through jump hosts', function () {
  this.timeout(300_000)
  const { path, remove } = testFolder()
  const started: { stop(): Promise<void> }[] = []
  const opened: Device[] = []
  afterEach(async () => {
    await Promise.all(opened.splice(0).map((each) => each.close()))
    await Promise.all(started.splice(0).map((each) => each.stop()))
  })
  after(remove)

  const passwords = async (options?: PasswordOptions): Promise<PasswordServer> => {
    const server = await startPasswordServer(options)
    started.push(server)
    return server
  }
  const sshd = async (lines?: readonly string[]): Promise<Sshd> => {
    const server = await startSshd(lines)
    started.push(server)
    return server
  }
  const place = (url: string, more: Partial<Place> = {}): Place => {
    const own = { knownHosts: join(path, 'known_hosts'), identity: join(path, 'none') }
    return { url, ...own, ...more }
  }
  const through = (targets: readonly Target[], options?: DeviceOptions): Device => {
    const made = device(
      targets.map((each) => (typeof each === 'string' ? place(each) : each)),
      options,
    )
    opened.push(made)
    return made
  }

  it('sends the jump host and the device only their own passwords', async () => {
    const gate = await passwords({ user: 'ops', password: 'opensesame' })
    const target = await passwords()
    const host = through([
      `ssh://ops:opensesame@127.0.0.1:${gate.port}`,
      `ssh://ada:lovelace@127.0.0.1:${target.port}`,
    ])
    equal(await host('echo a'), 'a')
    equal(host.reached, `ada@127.0.0.1:${target.port}`)
    deepEqual(gate.attempts, ['opensesame'])
    deepEqual(target.attempts, ['lovelace'])
    deepEqual(gate.forwarded, [`127.0.0.1:${target.port}`])
  })

  it('names the hop that rejected its password in AuthenticationFailed, and tries the password only once', async () => {
    const gate = await passwords({ user: 'ops', password: 'opensesame' })
    const target = await passwords()
    const host = through([
      `ssh://ops:opensesame@127.0.0.1:${gate.port}`,
      `ssh://ada:wrong@127.0.0.1:${target.port}`,
    ])
    const hop = `ops@127.0.0.1:${gate.port}`
    await rejects(host('id'), { name: 'AuthenticationFailed', hop: `ada@127.0.0.1:${target.port}` })
    equal(host.reached, hop)
    deepEqual([gate.attempts, target.attempts], [['opensesame'], ['wrong']])
    const other = through([
      `ssh://ops:wrong@127.0.0.1:${gate.port}`,
      `ssh://ada:lovelace@127.0.0.1:${target.port}`,
    ])
    await rejects(other('id'), { name: 'AuthenticationFailed', hop })
    equal(other.reached, null)
    deepEqual([gate.attempts, target.attempts], [['opensesame', 'wrong'], ['wrong']])
  })

  it('names the device in ConnectionRefused if all jump hosts are reachable', async () => {
    const [first, second, port] = [await passwords(), await sshd(), await freePort('tcp')]
    const host = through([`ada:lovelace@127.0.0.1:${first.port}`, second.place, `127.0.0.1:${port}`])
    await rejects(host('id'), {
      name: 'ConnectionRefused',
      hop: `127.0.0.1:${port}`,
      message: `Nothing listens at 127.0.0.1:${port} behind ${SSHD_USER}@127.0.0.1:${second.port}. Check the port and whether the server runs.`,
    })
    equal(host.reached, `${SSHD_USER}@127.0.0.1:${second.port}`)
  })

  it('fails with advice if the jump host does not forward connections', async () => {
    const [gate, target] = [await sshd(['AllowTcpForwarding no']), await passwords()]
    const host = through([gate.place, `ada:lovelace@127.0.0.1:${target.port}`])
    await rejects(host('id'), {
      name: 'ConnectionRefused',
      hop: `${SSHD_USER}@127.0.0.1:${gate.port}`,
      message: /does not forward connections/,
    })
  })

  it('shares one jump host login between devices, until the last device is closed', async () => {
    const [gate, target] = [await passwords(), await passwords()]
    const urls = [`ada:lovelace@127.0.0.1:${gate.port}`, `ada:lovelace@127.0.0.1:${target.port}`]
    const hosts = Array.from({ length: 40 }, () =>
      through(urls, { connectTimeout: 120_000, timeout: 120_000 }),
    )
    deepEqual(new Set(await Promise.all(hosts.map((host) => host('echo a')))), new Set(['a']))
    equal(gate.attempts.length, 1)
    equal(target.attempts.length, 40)
    const left = gate.left()
    await Promise.all(hosts.map((host) => host.close()))
    await left
  })

  it('fails the running command without resending it if the jump host dies, and reconnects for the next command', async () => {
    const [gate, target] = [await passwords(), await passwords()]
    const host = through([gate, target].map(({ port }) => `ada:lovelace@127.0.0.1:${port}`))
    await host.open()
    const file = join(path, 'count')
    const command = host(`echo x >>'${file}'; cat`)
    await until(() => existsSync(file))
    gate.drop()
    await rejects(command, {
      name: 'ConnectionLost',
      hop: `ada@127.0.0.1:${gate.port}`,
      delivered: 'unknown',
    })
    equal(await host(`cat '${file}'`), 'x')
  })

  it("supports ProxyJump in ssh_config, and does not send the device's password to the jump host", async () => {
    const [gate, target] = [await passwords({ user: 'ops', password: 'opensesame' }), await passwords()]
    const sshConfig = join(path, 'ssh_config')
    const common = [`UserKnownHostsFile ${join(path, 'known_hosts')}`, `IdentityFile ${join(path, 'none')}`]
    const hosts = [
      `Host gate\nHostName 127.0.0.1\nUser ops\nPort ${gate.port}`,
      `Host inner\nHostName 127.0.0.1\nPort ${target.port}\nProxyJump gate`,
    ]
    writeFileSync(sshConfig, [...hosts, 'Host *', ...common, ''].join('\n'))
    const url = 'ssh://ada:lovelace@inner'
    const host = through([{ url, sshConfig, secrets: { 'ops@127.0.0.1': secret('opensesame') } }])
    equal(await host('echo a'), 'a')
    deepEqual([gate.attempts, target.attempts], [['opensesame'], ['lovelace']])
    await rejects(through([{ url, sshConfig }])('id'), {
      name: 'SecretMissing',
      message: /secrets\["ops@127\.0\.0\.1"\]/,
    })
    const wrong = { url, sshConfig, secrets: { 'ops@127.0.0.1': secret('wrong') } }
    await rejects(through([wrong])('id'), { name: 'AuthenticationFailed', hop: 'ops@127.0.0.1' })
    deepEqual([gate.attempts, target.attempts], [['opensesame', 'wrong'], ['lovelace']])
  })

  itOnLinux('never exposes a password in processes or errors', async () => {
    process.env.DEVICE_TEST_PASSWORD = 'open-sesame'
    const [gate, target] = [
      await passwords({ password: 'open-sesame' }),
      await passwords({ password: 'love-lace' }),
    ]
    const password = secret.env('DEVICE_TEST_PASSWORD')
    const hop = place(`ada@127.0.0.1:${gate.port}`, { password })
    const host = through([hop, `ada:love-lace@127.0.0.1:${target.port}`])
    await host.open()
    const seen = describeChildProcesses()
    delete process.env.DEVICE_TEST_PASSWORD
    match(seen, /jump-\d+\.config/)
    doesNotMatch(seen, /love-lace|open-sesame/)
    const failure = await host('echo love-lace open-sesame; false').catch((error: unknown) => error)
    doesNotMatch(inspect(failure, { depth: 9 }) + JSON.stringify(failure), /love-lace|open-sesame/)
  })

  it('logs in to the jump host only once during an Inventory.run()', async () => {
    const [gate, target] = [await passwords(), await passwords()]
    const url = `ssh://ada:lovelace@127.0.0.1:${target.port}`
    const jump = place(`ssh://ada:lovelace@127.0.0.1:${gate.port}`)
    const inventory = Inventory.of(['a', 'b', 'c'].map((name) => place(url, { name, jump })))
    for await (const { value } of inventory.run('echo a', { limit: 1 })) equal(value, 'a')
    equal(gate.attempts.length, 1)
    const wrong = { ...jump, url: `ssh://ada:wrong@127.0.0.1:${gate.port}` }
    const others = Inventory.of(['a', 'b', 'c'].map((name) => place(url, { name, jump: wrong })))
    const failed: string[] = []
    for await (const { error } of others.run('echo a', { limit: 1 }))
      if (error?.name === 'AuthenticationFailed') failed.push(error.device)
    deepEqual([failed, gate.attempts.length], [['a', 'b', 'c'], 2])
  })

  it('supports IPv6 addresses', async () => {
    const [gate, target] = [await sshd(['ListenAddress ::1']), await sshd(['ListenAddress ::1'])]
    const [hop, last] = [gate, target].map((server) => ({
      ...server.place,
      url: server.place.url.replace('127.0.0.1', '[::1]'),
    }))
    const host = through([hop ?? '', last ?? ''])
    equal(await host('echo a'), 'a')
    equal(host.reached, `${SSHD_USER}@[::1]:${target.port}`)
  })

  it('reaches a telnet router behind two jump hosts', async function () {
    if (!HAS_FRR) skipWithout(this, 'frr')
    const [first, second, router] = [await passwords(), await sshd(), await startRouter()]
    started.push(router)
    const host = through([
      `ada:lovelace@127.0.0.1:${first.port}`,
      second.place,
      `telnet://:zebra@127.0.0.1:${router.port}/frr`,
    ])
    match(await host('show version'), /^FRRouting/)
    deepEqual(first.forwarded, [`127.0.0.1:${second.port}`])
    const port = await freePort('tcp')
    await rejects(through([second.place, `telnet://127.0.0.1:${port}`])('id'), {
      name: 'ConnectionRefused',
      message: /behind tester@127\.0\.0\.1/,
    })
  })
})
