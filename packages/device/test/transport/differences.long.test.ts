import { deepEqual, rejects } from 'node:assert/strict'
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { SSHD_USER } from '../../../../test/helpers/sshd-account.ts'
import { device, type Place } from '../../src/index.ts'
import { testFolder } from '../bed/folder.ts'
import { HAS_SSHD, type Sshd, startSshd } from '../bed/sshd.ts'

describeWith('sshd', HAS_SSHD, 'OpenSSH and ssh2', () => {
  const { path, remove } = testFolder()
  const sshConfig = `${path}/config`
  const children: ChildProcess[] = []
  let sshd: Sshd

  before(async () => {
    const keygen = (...args: string[]) => execFileSync('ssh-keygen', ['-q', ...args], { cwd: path })
    for (const name of ['authority', 'certified']) keygen('-t', 'ed25519', '-N', '', '-f', name)
    keygen('-s', 'authority', '-I', 'test', '-n', SSHD_USER, 'certified.pub')
    sshd = await startSshd(
      [
        `TrustedUserCAKeys ${path}/authority.pub`,
        'AuthenticationMethods publickey',
        'KexAlgorithms curve25519-sha256',
      ],
      () => 'exec sh',
    )
  })
  after(async () => {
    for (const each of children) each.kill()
    await sshd.stop()
    remove()
  })

  const createDevice = (place: Partial<Place>) =>
    device({ ...sshd.place, sshConfig, driver: 'linux', ...place }, { connectTimeout: 60_000 })

  /** Resolves to "ok" or the error's name, first for OpenSSH and then for ssh2. */
  function logInWithBoth(config: string, place: Partial<Place>): Promise<string[]> {
    writeFileSync(sshConfig, config)
    const results = (['openssh', 'ssh2'] as const).map(async (transport) => {
      await using host = createDevice({ ...place, transport })
      return await host('echo ok').catch(({ name }) => name)
    })
    return Promise.all(results)
  }

  it('obey StrictHostKeyChecking, but ssh2 never accepts a changed key', async () => {
    const knownHosts = `${path}/known`
    deepEqual(await logInWithBoth('StrictHostKeyChecking yes', { knownHosts }), [
      'HostKeyRefused',
      'HostKeyRefused',
    ])
    writeFileSync(knownHosts, `[127.0.0.1]:${sshd.port} ${readFileSync(`${path}/authority.pub`)}`)
    deepEqual(await logInWithBoth('StrictHostKeyChecking no', { knownHosts }), ['ok', 'HostKeyRefused'])
  })

  it("differ for a user's certificate", async () =>
    deepEqual(await logInWithBoth('', { identity: `${path}/certified` }), ['ok', 'AuthenticationFailed']))

  it("differ if identity names the public key of an agent's key", async () => {
    const [socket, identity] = [`${path}/agent`, String(sshd.place.identity)]
    const agent = spawn('ssh-agent', ['-D', '-a', socket])
    children.push(agent)
    await once(agent.stdout, 'data')
    execFileSync('ssh-add', ['-q', identity], { env: { ...process.env, SSH_AUTH_SOCK: socket } })
    writeFileSync(`${path}/public.pub`, readFileSync(`${identity}.pub`))
    const logInAs = (name: string) =>
      logInWithBoth(`IdentityAgent ${socket}`, { identity: `${path}/${name}` })
    deepEqual(await logInAs('public.pub'), ['ok', 'AuthenticationFailed'])
    deepEqual(await logInAs('public'), ['ok', 'ok'])
  })

  it('differ in that ssh2 starts more than 20 logins at once', async () => {
    const controllers = Array.from({ length: 21 }, () => new AbortController())
    let connections = 0
    const silent = createServer((socket) => {
      socket.on('error', () => {}).resume()
      if (++connections === controllers.length) for (const each of controllers) each.abort()
    })
    await once(silent.listen(0, '127.0.0.1'), 'listening')
    const url = `ssh://127.0.0.1:${(silent.address() as AddressInfo).port}`
    const calls = controllers.map(({ signal }) =>
      rejects(createDevice({ url, sshConfig: 'none', transport: 'ssh2' })('true', { signal }), {
        name: 'Cancelled',
      }),
    )
    await Promise.all(calls).finally(() => silent.close())
  })
})
