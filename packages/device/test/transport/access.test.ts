import { deepEqual, equal, rejects } from 'node:assert/strict'
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { device, type Place, type Target } from '../../src/index.ts'
import { type PasswordServer, startPasswordServer } from '../bed/passwords.ts'
import { describeNeeding, SSH_LOGIN } from '../bed/programs.ts'

const WRONG = `SHA256:${'A'.repeat(43)}` as const
const REFUSED = { name: 'HostKeyRefused' }
/** The device rejects the password, which saves the time to start a shell. */
const SENT = { name: 'AuthenticationFailed' }

async function logIn(...route: Target[]): Promise<void> {
  await using host = device(route, { connectTimeout: 60_000 })
  await host.open()
}

describeNeeding(SSH_LOGIN, "a device's password", () => {
  const folder = freshFolder()
  const knownHosts = () => `${folder()}/known`
  let target: PasswordServer
  let other: PasswordServer
  beforeEach(async () => {
    target = await startPasswordServer()
    other = await startPasswordServer({ programs: `${folder()}:${process.env.PATH}` })
  })
  afterEach(() => Promise.all([target.stop(), other.stop()]))

  const urlOf = ({ port }: PasswordServer, password = 'byron') => `ssh://ada:${password}@127.0.0.1:${port}`
  const place = (more: Partial<Place>): Place => ({
    url: urlOf(target),
    knownHosts: knownHosts(),
    identity: `${folder()}/none`,
    sshConfig: writeConfig('plain', ''),
    ...more,
  })

  function writeConfig(name: string, hosts: string): string {
    const file = `${folder()}/${name}`
    writeFileSync(
      file,
      `${hosts}\nHost *\nHashKnownHosts no\nUserKnownHostsFile ${knownHosts()}\nIdentityFile none\nPubkeyAuthentication no\n`,
    )
    return file
  }

  for (const transport of ['openssh', 'ssh2'] as const) {
    it(`is not sent if the host key is unknown, changed, revoked or not the pinned one (${transport})`, async () => {
      const sshConfig = writeConfig('lax', 'StrictHostKeyChecking no')
      await rejects(logIn(place({ transport, hostKey: 'known', sshConfig })), { ...REFUSED, changed: false })
      await rejects(logIn(place({ transport })), SENT)
      await rejects(logIn(place({ transport, hostKey: 'known' })), SENT)
      await rejects(logIn(place({ transport, hostKey: WRONG })), REFUSED)
      const line = readFileSync(knownHosts(), 'utf8')
      writeFileSync(knownHosts(), `@revoked ${line}${line.replace(`:${target.port}`, `:${other.port}`)}`)
      await rejects(logIn(place({ transport })), REFUSED)
      await rejects(logIn(place({ transport, url: urlOf(other) })), { ...REFUSED, changed: true })
      deepEqual([target.attempts, other.attempts], [['byron', 'byron'], []])
    })

    it(`is not sent to a jump host (${transport})`, async () => {
      await rejects(logIn(place({ url: urlOf(other, 'lovelace') }), place({ transport })), SENT)
      deepEqual([target.attempts, other.attempts], [['byron'], ['lovelace']])
    })
  }

  it('is not sent by ssh2 to an unknown host if there is no ssh program', async () => {
    const { sshConfig: _, ...host } = place({ transport: 'ssh2', hostKey: 'known' })
    const { PATH } = process.env
    process.env.PATH = folder()
    try {
      await rejects(logIn(host), REFUSED)
    } finally {
      process.env.PATH = PATH
    }
  })

  it('is not sent by ssh2 to a host that has a certificate authority', async () => {
    await rejects(logIn(place({ transport: 'ssh2' })), SENT)
    equal(statSync(knownHosts()).mode & 0o077, 0)
    writeFileSync(knownHosts(), `@cert-authority ${readFileSync(knownHosts(), 'utf8')}`)
    await rejects(logIn(place({ transport: 'ssh2' })), REFUSED)
  })

  it("is not sent to a jump host from ssh's configuration, whose key is checked too", async () => {
    const sshConfig = writeConfig(
      'jump',
      `Host gate\nHostName 127.0.0.1\nPort ${other.port}\nHost 127.0.0.1\nProxyJump ada@gate`,
    )
    await rejects(logIn(place({ sshConfig, hostKey: WRONG })), REFUSED)
    await rejects(logIn(place({ sshConfig })), { name: 'SecretMissing' })
    deepEqual(other.attempts.filter(Boolean), [])
  })

  it("is not typed in a jump host's shell if the host key is unknown or not the pinned one", async () => {
    const config = writeConfig('lax', 'StrictHostKeyChecking no')
    writeFileSync(`${folder()}/ssh`, `#!/bin/sh\nPATH=\${PATH#*:}\nexec ssh -F ${config} "$@"\n`, {
      mode: 0o700,
    })
    const hop = place({ url: urlOf(other, 'lovelace'), driver: 'linux', onward: 'shell' })
    for (const hostKey of ['known', WRONG] as const)
      await rejects(logIn(hop, { url: urlOf(target), hostKey }), REFUSED)
    deepEqual(target.attempts, [])
  })
})
