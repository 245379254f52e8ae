import { deepEqual, doesNotMatch, equal, match, ok, rejects } from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { generateKeyPairSync } from 'node:crypto'
import { once } from 'node:events'
import { chmodSync, copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { dirname, join } from 'node:path'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { SSHD_USER } from '../../../../test/helpers/sshd-account.ts'
import { device, type Place } from '../../src/index.ts'
import { parseUrl } from '../../src/target/url.ts'
import { resolveConfig } from '../../src/transport/ssh-resolve.ts'
import { includeUserConfig } from '../../src/transport/ssh-user-config.ts'
import { testFolder } from '../bed/folder.ts'
import { type PasswordOptions, startPasswordServer } from '../bed/passwords.ts'
import { itNeeding } from '../bed/programs.ts'
import { HAS_SSHD, type Sshd, startSshd } from '../bed/sshd.ts'

async function echo(place: Place): Promise<string> {
  const host = device(place)
  try {
    return await host('echo a')
  } finally {
    await host.close()
  }
}

for (const transport of ['openssh', 'ssh2'] as const)
  describeWith('sshd', HAS_SSHD, `ssh configuration with ${transport}`, () => {
    const { path, remove } = testFolder()
    const started: { stop(): Promise<void> }[] = []
    let sshd: Sshd
    before(async () => {
      sshd = await startSshd()
    })
    afterEach(() => Promise.all(started.splice(0).map((each) => each.stop())))
    after(async () => {
      await sshd.stop()
      remove()
    })
    const file = (name: string, text = ''): string => {
      mkdirSync(dirname(join(path, name)), { recursive: true })
      writeFileSync(join(path, name), text, { mode: 0o600 })
      return join(path, name)
    }
    const withPassword = async (options: PasswordOptions = {}) => {
      const server = await startPasswordServer(options)
      started.push(server)
      const url = `ssh://${encodeURIComponent(options.user ?? 'ada')}:lovelace@127.0.0.1:${server.port}`
      const place = { url, transport, identity: join(path, 'none'), sshConfig: '/dev/null' }
      return { server, place, known: { ...place, knownHosts: file('known') } }
    }

    for (const name of [
      'Ada Lovelace/known_hosts',
      'a /b/known',
      'two  spaces',
      '100%h',
      'say "a"',
      "o'clock",
    ])
      it(`refuses a changed host key if the known_hosts file is named ${name}`, async () => {
        const { server, place } = await withPassword()
        const knownHosts = file(name, `[127.0.0.1]:${server.port} ${sshd.hostKey}\n`)
        await rejects(echo({ ...place, knownHosts }), { name: 'HostKeyRefused', changed: true })
        deepEqual(server.attempts, [])
        ok(!existsSync(join(path, 'Ada')))
      })

    it('reads several known_hosts files, and adds new keys to the first', async () => {
      const { server, place } = await withPassword()
      const [first, other] = [file('my hosts/127.0.0.1'), file('our hosts/all')]
      const included = file('more', `UserKnownHostsFile="${path}/my hosts/%h" '${other}' # ours\n`)
      const sshConfig = file(
        'config',
        `HashKnownHosts no\nInclude ${included}\nGlobalKnownHostsFile "${file('all hosts')}"\n`,
      )
      for (const name of ['our hosts/all', 'all hosts']) {
        file(name, `[127.0.0.1]:${server.port} ${sshd.hostKey}\n`)
        await rejects(echo({ ...place, sshConfig }), { name: 'HostKeyRefused', changed: true })
        file(name)
      }
      equal(await echo({ ...place, sshConfig }), 'a')
      match(readFileSync(first, 'utf8'), /^\[127.0.0.1\]:\d+ ecdsa/)
      equal(readFileSync(other, 'utf8'), '')
    })

    it('expands % tokens in IdentityFile, but not in the identity option', async () => {
      const { identity = '', ...place } = sshd.place
      copyFileSync(identity, file(`my keys/127.0.0.1-${sshd.port}`))
      const sshConfig = file('config', `IdentityFile "${path}/my keys/%h-%p"\n`)
      equal(await echo({ ...place, transport, sshConfig }), 'a')
      copyFileSync(identity, file('100%h'))
      equal(await echo({ ...place, transport, identity: join(path, '100%h') }), 'a')
    })

    it('accepts the files that ssh -F accepts', async () => {
      const text = `IgnoreUnknown UseKeychain\nHost gate\n UseKeychain yes\n HostName 127.0.0.1\n User ${SSHD_USER}\n Port ${sshd.port}\n`
      const shared = file('shared', text)
      chmodSync(shared, 0o666)
      for (const sshConfig of [file('config', text), shared, file('[a] 100%', text)]) {
        match(execFileSync('ssh', ['-TGF', sshConfig, 'gate'], { encoding: 'utf8' }), /^hostname 127/m)
        equal(await echo({ ...sshd.place, url: 'gate', transport, sshConfig }), 'a')
      }
      for (const sshConfig of ['/dev/null', 'none'])
        equal(await echo({ ...sshd.place, transport, sshConfig }), 'a')
    })

    it('names a file that is missing or invalid', async () => {
      const { server, known } = await withPassword()
      await rejects(echo({ ...known, sshConfig: join(path, 'confg') }), {
        name: 'DeviceError',
        message: /confg/,
      })
      await rejects(echo({ ...known, sshConfig: file('wrong', '\nColour red\n') }), {
        message: /wrong: line 2/,
      })
      deepEqual(server.attempts, [])
    })

    it('sends no password if ssh_config disables password authentication', async () => {
      const { server, known } = await withPassword()
      for (const text of [
        'PasswordAuthentication no\nKbdInteractiveAuthentication no',
        'PreferredAuthentications publickey',
      ])
        await rejects(echo({ ...known, sshConfig: file('config', text) }), { name: 'AuthenticationFailed' })
      deepEqual(server.attempts, [])
    })

    it('offers the ciphers and MACs from ssh_config, even with legacy: true', async () => {
      const old = await startSshd(['Ciphers aes128-cbc', 'MACs hmac-md5-96'])
      started.push(old)
      const place = { ...old.place, transport }
      await rejects(echo(place), { name: 'NegotiationFailed', message: /Set legacy/ })
      equal(
        await echo({ ...place, sshConfig: file('config', 'Ciphers +aes128-cbc\nMACs +hmac-md5-96') }),
        'a',
      )
      equal(await echo({ ...place, legacy: true, sshConfig: file('config', 'MACs +hmac-md5-96') }), 'a')
      await rejects(echo({ ...place, legacy: true }), { message: /Even the legacy algorithms/ })
      const sshConfig = file('config', 'Ciphers aes256-cbc')
      await rejects(echo({ ...sshd.place, transport, sshConfig }), { name: 'NegotiationFailed' })
    })

    itNeeding(
      ['openssl'],
      'accepts a DSA host key with legacy: true, or suggests a transport that supports DSA',
      async () => {
        const { privateKey } = generateKeyPairSync('dsa', { modulusLength: 1024, divisorLength: 160 })
        const hostKey = execFileSync('openssl', ['dsa'], {
          input: privateKey.export({ type: 'pkcs8', format: 'pem' }),
          encoding: 'utf8',
          stdio: 'pipe',
        })
        const { known } = await withPassword({ hostKey })
        await rejects(echo(known), { name: 'NegotiationFailed', message: /Set legacy/ })
        const result = await echo({ ...known, legacy: true }).catch(String)
        if (transport === 'ssh2' || execFileSync('ssh', ['-Q', 'key']).includes('ssh-dss'))
          return equal(result, 'a')
        match(result, /transport to 'ssh2'/)
        doesNotMatch(result, /Set legacy/)
      },
    )

    for (const user of ['ada:port07', 'ada#r1', '#1', 'josé', 'ada lovelace', 'CORP\\ada', '100%h', 'pc$'])
      it(`logs in as ${user}`, async () => {
        equal(await echo((await withPassword({ user })).known), 'a')
      })

    it('mentions PerSourcePenalties if the server closes the connection immediately', async () => {
      const server = createServer((socket) =>
        socket
          .on('error', () => {})
          .resume()
          .end(),
      )
      await once(server.listen(0, '127.0.0.1'), 'listening')
      const url = `127.0.0.1:${(server.address() as AddressInfo).port}`
      await rejects(echo({ url, transport }), {
        name: 'ConnectionLost',
        message: /PerSourcePenalties/,
      }).finally(() => server.close())
    })
  })

describeWith('sshd', HAS_SSHD, "the system's ssh configuration", () => {
  const { path, remove } = testFolder()
  after(remove)

  async function logWith(file: string): Promise<string> {
    const text = (await includeUserConfig(file, {})).join('\n')
    const host = { address: parseUrl('ssh://127.0.0.1'), secrets: [], about: {} }
    return (await resolveConfig(text, host))?.log ?? ''
  }

  it("is read after a custom sshConfig file, but not with sshConfig: 'none'", async () => {
    // A file with such a name is not included, but copied
    const file = join(path, '[own]')
    writeFileSync(file, 'Host other\n')
    match(await logWith(file), /Including file \/etc\/ssh\/ssh_config depth 0\s*$/m)
    doesNotMatch(await logWith('none'), /Including file/)
  })
})
