import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { device, type Place, type Target } from '../../src/index.ts'
import { testFolder } from '../bed/folder.ts'
import { startPasswordServer } from '../bed/passwords.ts'
import { HAS_SSHD, type Sshd, startSshd } from '../bed/sshd.ts'

const UNSTORED = { name: 'HostKeyRefused', message: /cannot be stored in .*unwritable, .*writable file/ }

async function logIn(...route: Target[]): Promise<void> {
  await using host = device(route)
  equal(await host('echo a'), 'a')
}

describeWith('sshd', HAS_SSHD, 'a new host key that cannot be stored', () => {
  const { path, remove } = testFolder()
  const unwritable = { knownHosts: `${path}/unwritable`, sshConfig: 'none' }
  let sshd: Sshd
  before(async () => {
    // Unlike a mode, a broken link also stops root
    symlinkSync('missing/known', unwritable.knownHosts)
    sshd = await startSshd(['KexAlgorithms curve25519-sha256'])
  })
  after(async () => {
    await sshd.stop()
    remove()
  })

  for (const transport of ['openssh', 'ssh2'] as const) {
    it(`is refused before the password, until knownHosts is writable (${transport})`, async () => {
      const server = await startPasswordServer()
      const url = `ssh://ada:lovelace@127.0.0.1:${server.port}`
      const place: Place = { url, transport, identity: `${path}/none`, ...unwritable }
      try {
        await rejects(logIn(place), UNSTORED)
        deepEqual(server.attempts, [])

        const knownHosts = `${path}/${transport}/new/known`
        await logIn({ ...place, knownHosts })
        match(readFileSync(knownHosts, 'utf8'), /ecdsa/)
      } finally {
        await server.stop()
      }
    })

    it(`is refused despite a login by key, until a fingerprint is set (${transport})`, async () => {
      const place: Place = { ...sshd.place, transport, ...unwritable }
      await using host = device(place)
      await rejects(host('id'), { ...UNSTORED, delivered: false })
      await rejects(host.exec('id'), { ...UNSTORED, delivered: false })
      await logIn({ ...place, hostKey: `SHA256:${sshd.fingerprint}` })
    })
  }

  it('is refused for a jump host', () =>
    rejects(logIn({ ...sshd.place, ...unwritable }, sshd.place), UNSTORED))

  it("is refused for a jump host of ssh's configuration, until that key is known", async () => {
    const sshConfig = `${path}/config`
    const { url, identity } = sshd.place
    writeFileSync(
      sshConfig,
      `IdentityFile ${identity}\nHostName 127.0.0.1\nGlobalKnownHostsFile ${path}/global
      Host gate\nUserKnownHostsFile ${unwritable.knownHosts}
      Host 127.0.0.1\nProxyJump ${url.replace('127.0.0.1', 'gate')}\n`,
    )
    await rejects(logIn({ ...sshd.place, sshConfig }), UNSTORED)
    writeFileSync(`${path}/global`, `* ${sshd.hostKey}\n`)
    await logIn({ ...sshd.place, sshConfig })
  })
})
