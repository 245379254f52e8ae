import { deepEqual, equal, match, rejects, throws } from 'node:assert/strict'
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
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

    it(`is sent if any file of knownHosts has the key, and else the error names the files (${transport})`, async () => {
      const files = [join(folder(), 'other keys'), knownHosts()]
      const strict = place({ transport, hostKey: 'known', knownHosts: files })
      await rejects(logIn(strict), {
        ...REFUSED,
        message: new RegExp(`read: ${RegExp.escape(files.join(', '))}`),
      })
      await rejects(logIn(place({ transport })), SENT)
      await rejects(logIn(strict), SENT)
      throws(() => device({ ...strict, knownHosts: [] }), {
        name: 'InvalidUrl',
        message: /at least one path/,
      })
    })

    it(`is not sent to a jump host (${transport})`, async () => {
      await rejects(logIn(place({ url: urlOf(other, 'lovelace') }), place({ transport })), SENT)
      deepEqual([target.attempts, other.attempts], [['byron'], ['lovelace']])
    })
  }

  /** Logs in through a jump host. Runs `script` before each ssh process, and returns all its output. */
  async function observeSsh(script: string): Promise<string> {
    const seen = `${folder()}/seen`
    const wrapper = `#!/bin/sh\nPATH=\${PATH#*:}\n(${script}) >>${seen} 2>/dev/null\nexec ssh "$@"\n`
    writeFileSync(`${folder()}/ssh`, wrapper, { mode: 0o700 })
    const { PATH } = process.env
    const umask = process.umask(0o022)
    process.env.PATH = `${folder()}:${PATH}`
    try {
      for (const transport of ['openssh', 'ssh2'] as const)
        await rejects(logIn(place({ url: urlOf(other, 'lovelace') }), place({ transport })), SENT)
    } finally {
      process.env.PATH = PATH
      process.umask(umask)
    }
    return readFileSync(seen, 'utf8')
  }

  it('is in neither the arguments nor the environment of ssh', async () => {
    process.env.DEVICE_TEST_URL = urlOf(target)
    const seen = await observeSsh('echo "$@"; env').finally(() => delete process.env.DEVICE_TEST_URL)
    equal(seen.includes('SSH_ASKPASS='), true)
    deepEqual(seen.match(/.*(byron|lovelace).*/g), null)
  })

  it("passes through a temporary folder that is private, as are ssh's files in it", async () => {
    const seen = await observeSsh(
      'for each; do [ "$last" = -F ] && [ -f "$each" ] && cd "$(dirname "$each")" && ls -ld . *; last=$each; done',
    )
    for (const name of [/ \.$/m, / config$/m, /\.config$/m, /\.errors$/m, / questions$/m]) match(seen, name)
    deepEqual(seen.match(/^.{4}(?!-{6}).*/gm), null)
  })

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
