import { deepEqual, equal, match, rejects, throws } from 'node:assert/strict'
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { generateKeyPairSync } from 'node:crypto'
import { once } from 'node:events'
import { copyFileSync, cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describeWith } from '../../../../../test/helpers/describe-with.ts'
import { SSHD_USER } from '../../../../../test/helpers/sshd-account.ts'
import { type Device, device, type Place, secret } from '../../../src/index.ts'
import { testFolder } from '../../bed/folder.ts'
import { startPasswordServer } from '../../bed/passwords.ts'
import { HAS_SSHD, type Sshd, startSshd } from '../../bed/sshd.ts'

describeWith('sshd', HAS_SSHD, 'the ssh2 transport', () => {
  const { path, remove } = testFolder()
  const file = (name: string, text?: string): string => {
    if (text !== undefined) writeFileSync(join(path, name), text, { mode: 0o600 })
    return join(path, name)
  }
  const opened: Device[] = []
  let server: Sshd
  let identity: string
  before(async () => {
    server = await startSshd()
    identity = server.place.identity ?? ''
  })
  afterEach(async () => {
    await Promise.all(opened.splice(0).map((each) => each.close()))
  })
  after(async () => {
    await server.stop()
    remove()
  })
  const at = (place: Partial<Place> = {}): Device => {
    const made = device({ ...server.place, transport: 'ssh2', ...place })
    opened.push(made)
    return made
  }

  it('opens a key file with its passphrase', async () => {
    const own = file('encrypted')
    copyFileSync(identity, own)
    execFileSync('ssh-keygen', ['-q', '-p', '-a', '1', '-P', '', '-N', 'analytical', '-f', own])
    const secrets = { passphrase: secret('analytical') }
    for (const transport of ['ssh2', 'openssh'] as const) {
      const place = { identity: own, transport }
      equal(await at({ ...place, secrets })('echo a'), 'a')
      // The next authentication method is a password
      await rejects(at(place)('id'), { name: 'SecretMissing', message: /password of/ })
      const wrong = { passphrase: secret('x') }
      await rejects(at({ ...place, secrets: wrong })('id'), { name: 'SecretMissing', message: /password of/ })
    }
  })

  it('uses IdentityAgent and host aliases from ssh_config', async () => {
    const socket = file('agent')
    const agent: ChildProcess = spawn('ssh-agent', ['-D', '-a', socket], {
      stdio: ['ignore', 'pipe', 'ignore'],
    })
    try {
      if (agent.stdout) await once(agent.stdout, 'data')
      execFileSync('ssh-add', ['-q', identity], {
        env: { ...process.env, SSH_AUTH_SOCK: socket },
        stdio: 'ignore',
      })
      const lines = [
        ...[
          'Host gate',
          'HostName 127.0.0.1',
          `User ${SSHD_USER}`,
          `Port ${server.port}`,
          `IdentityAgent ${socket}`,
        ],
        ...['IdentityFile none', `UserKnownHostsFile ${file('known')}`, 'HashKnownHosts yes'],
      ]
      const sshConfig = file('config', `${lines.join('\n')}\n`)
      const { knownHosts: _, identity: __, ...place } = server.place
      for (const transport of ['ssh2', 'openssh'] as const) {
        const host = device({ ...place, url: 'ssh://gate', sshConfig, transport, hostKey: 'new' })
        opened.push(host)
        equal(await host('echo a'), 'a')
        // The other client finds the key that this one has added
        match(readFileSync(file('known'), 'utf8'), /^\|1\|\S+ ssh-ed25519 \S+\n$/)
      }
      const strict = { ...place, url: 'ssh://gate', sshConfig, transport: 'ssh2', hostKey: 'known' } as const
      const host = device(strict)
      opened.push(host)
      equal(await host('echo a'), 'a')
    } finally {
      const ended = once(agent, 'exit')
      agent.kill()
      await ended
    }
  })

  it('rejects unsupported options', async () => {
    const sshConfig = file('proxy', 'ProxyJump gate\n')
    await rejects(at({ sshConfig })('id'), {
      name: 'DeviceError',
      message: /sets proxyjump .* Use 'openssh'/,
    })
    const knownHosts = file('authority', `@cert-authority * ${server.hostKey}\n`)
    await rejects(at({ knownHosts })('id'), { name: 'HostKeyRefused', message: /authority/ })
    await rejects(at({ knownHosts: path })('id'), { name: 'DeviceError', message: /cannot be read/ })
    throws(() => at({ jump: { url: 'ssh://gate', transport: 'ssh2' } }), { name: 'InvalidUrl' })
    await rejects(async () => at({ url: 'ssh://h', ...{ transport: 'ssh3' as 'ssh2' } }), {
      name: 'InvalidUrl',
    })
  })

  it('appends a host key to a known_hosts file that lacks a final newline, and refuses a revoked key', async () => {
    const knownHosts = file('unfinished', `other ${server.hostKey}`)
    const sshConfig = file('plain', 'HashKnownHosts no\n')
    equal(await at({ knownHosts, sshConfig })('echo a'), 'a')
    equal(
      readFileSync(knownHosts, 'utf8'),
      `other ${server.hostKey}\n[127.0.0.1]:${server.port} ${server.hostKey}\n`,
    )
    const revoked = file('revoked', `@revoked * ${server.hostKey}\n`)
    await rejects(at({ knownHosts: revoked })('id'), { name: 'HostKeyRefused', message: /revoked/ })
  })

  it('accepts a host key that OpenSSH rejects as too short', async () => {
    const { privateKey: hostKey } = generateKeyPairSync('rsa', {
      modulusLength: 768,
      publicKeyEncoding: { type: 'pkcs1', format: 'pem' },
      privateKeyEncoding: { type: 'pkcs1', format: 'pem' },
    })
    const old = await startPasswordServer({ hostKey })
    const place = { url: `ssh://ada:lovelace@127.0.0.1:${old.port}`, identity: file('none') }
    try {
      await rejects(at({ ...place, transport: 'openssh' })('id'), {
        name: 'NegotiationFailed',
        message: /transport to 'ssh2'/,
      })
      equal(await at(place)('echo a'), 'a')
    } finally {
      await Promise.all(opened.splice(0).map((each) => each.close()))
      await old.stop()
    }
  })

  it('connects through jump hosts', async () => {
    const gate = await startPasswordServer()
    const knownHosts = file('known_gate')
    const jump = { url: `ssh://ada:lovelace@127.0.0.1:${gate.port}`, identity: file('none'), knownHosts }
    try {
      equal(await at({ jump, knownHosts })('echo a'), 'a')
      deepEqual(gate.forwarded, [`127.0.0.1:${server.port}`])
    } finally {
      await Promise.all(opened.splice(0).map((each) => each.close()))
      await gate.stop()
    }
  })

  it('explains how to install the ssh2 package if it is missing', () => {
    // A copy of this package without ssh2 next to it
    cpSync(join(import.meta.dirname, '../../../dist'), file('dist'), { recursive: true })
    const place = JSON.stringify({ ...server.place, transport: 'ssh2' })
    const program = `require('./dist/index.cjs').device(${place})('id').catch((error) => console.log(error.message))`
    const printed = execFileSync(process.execPath, ['-e', program], { cwd: path, encoding: 'utf8' })
    equal(printed, "transport 'ssh2' needs the package ssh2. Run npm install ssh2\n")
  })

  it('runs short commands with low latency', async () => {
    const host = at()
    await host.open()
    const durations: number[] = []
    while (durations.length < 20 || (durations.length < 300 && Math.min(...durations) >= 35))
      durations.push((await host.run('echo a')).duration)
    // Without TCP_NODELAY each takes 40 ms or more
    equal(Math.min(...durations) < 35, true)
  })

  it('reports a lost connection', async () => {
    const host = at()
    await rejects(host('kill -9 $PPID; sleep 9'), { name: 'ConnectionLost', delivered: 'unknown' })
  })
})
