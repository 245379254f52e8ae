import { deepEqual, doesNotMatch, equal, match, rejects } from 'node:assert/strict'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { inspect } from 'node:util'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { itOnLinux } from '../../../../test/helpers/linux.ts'
import { freePort } from '../../../../test/helpers/port.ts'
import { type Device, type DeviceOptions, device, type Place, secret } from '../../src/index.ts'
import { testFolder } from '../bed/folder.ts'
import { type PasswordOptions, type PasswordServer, startPasswordServer } from '../bed/passwords.ts'
import { describeChildProcesses } from '../bed/processes.ts'
import { HAS_SSHD, startSshd } from '../bed/sshd.ts'

for (const transport of ['openssh', 'ssh2'] as const)
  describeWith('sshd', HAS_SSHD, `a login by ssh with ${transport}`, () => {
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
    /** Creates a device that uses the test's known_hosts file, and none of the current user's keys. */
    const at = (url: string, place: Partial<Place> = {}, options: DeviceOptions = {}): Device => {
      const own = { knownHosts: join(path, 'known_hosts'), identity: join(path, 'none'), transport }
      const made = device({ url, ...own, ...place }, options)
      opened.push(made)
      return made
    }

    it('uses the password in the URL', async () => {
      const { port } = await passwords()
      const host = at(`ssh://ada:lovelace@127.0.0.1:${port}`)
      match(await host('uname -a'), /^Linux /)
    })

    it('works with a password that also occurs in PATH', async () => {
      const { port } = await passwords({ password: 'bin' })
      equal(await at(`ssh://ada:bin@127.0.0.1:${port}`)('echo a'), 'a')
    })

    it('answers each keyboard-interactive question with the matching secret', async () => {
      const { port } = await passwords({ code: '123456' })
      const host = at(`ada:lovelace@127.0.0.1:${port}`, { secrets: { code: secret('123456') } })
      equal(await host('echo a'), 'a')
    })

    it('reads secrets on demand, and only once', async () => {
      const { port } = await passwords()
      const counter = join(path, 'count')
      const password = secret.command(`echo x >>'${counter}'; echo lovelace`)
      const host = at(`ada@127.0.0.1:${port}`, { password })
      equal(await host('echo a'), 'a')
      equal(readFileSync(counter, 'utf8'), 'x\n')
    })

    for (const user of ['ada', 'bob'])
      it(`rejects a wrong user or password after one attempt: ${user}`, async () => {
        const server = await passwords({ banner: 'Permission denied to strangers. password:\n' })
        const host = at(`${user}:wrong@127.0.0.1:${server.port}`)
        await rejects(host('id'), {
          name: 'AuthenticationFailed',
          hop: `${user}@127.0.0.1:${server.port}`,
          delivered: false,
        })
        deepEqual(server.attempts, ['wrong'])
      })

    it('ignores "Permission denied" and "password:" in the server\'s banner', async () => {
      const { port } = await passwords({ banner: 'Permission denied to strangers. password:\n' })
      equal(await at(`ada:lovelace@127.0.0.1:${port}`)('echo a'), 'a')
    })

    it('rejects with SecretMissing if no password is given', async () => {
      const { port } = await passwords()
      await rejects(at(`ada@127.0.0.1:${port}`)('id'), {
        name: 'SecretMissing',
        message: /password of ada@127\.0\.0\.1/,
      })
    })

    it('rejects with ConnectionRefused for a closed port, and with Timeout for a silent host', async () => {
      await rejects(at(`127.0.0.1:${await freePort('tcp')}`)('id'), { name: 'ConnectionRefused' })
      const silent = createServer((socket) => socket.on('error', () => {}).resume()).listen(0, '127.0.0.1')
      await once(silent, 'listening')
      const address = silent.address()
      const port = typeof address === 'object' && address !== null ? address.port : 0
      // ssh must start and connect within this time, or the error is Unreachable
      await rejects(at(`127.0.0.1:${port}`, {}, { connectTimeout: 2000 })('id'), { name: 'Timeout' })
      silent.close()
      await once(silent, 'close')
    })

    it('stores new host keys, and refuses changed ones', async () => {
      const server = await startSshd()
      started.push(server)
      const host = (hostKey?: Place['hostKey']) =>
        at(server.place.url, { ...server.place, ...(hostKey && { hostKey }) })
      await rejects(host('known')('id'), { name: 'HostKeyRefused', changed: false })
      equal(await host('new')('echo a'), 'a')
      equal(await host('known')('echo a'), 'a')
      await server.renew()
      await rejects(host('new')('id'), { name: 'HostKeyRefused', changed: true })
    })

    it('accepts only the host key with the given fingerprint', async () => {
      const server = await startSshd()
      started.push(server)
      const right: `SHA256:${string}` = `SHA256:${server.fingerprint}`
      equal(await at(server.place.url, { ...server.place, hostKey: right })('echo a'), 'a')
      const wrong: `SHA256:${string}` = `SHA256:${'A'.repeat(43)}`
      await rejects(at(server.place.url, { ...server.place, hostKey: wrong })('id'), {
        name: 'HostKeyRefused',
        message: new RegExp(`is SHA256:${server.fingerprint.replaceAll('+', '\\+')}, not ${wrong}`),
      })
    })

    itOnLinux('never exposes a password in errors, the device object or processes', async () => {
      process.env.DEVICE_TEST_PASSWORD = 'love-lace'
      process.env.DEVICE_TEST_URL = 'ssh://ada:love-lace@host'
      const { port } = await passwords({ password: 'love-lace' })
      const host = at(`ada:love-lace@127.0.0.1:${port}`)
      await host.open()
      const seen = describeChildProcesses()
      delete process.env.DEVICE_TEST_PASSWORD
      delete process.env.DEVICE_TEST_URL
      match(seen, /norc/)
      if (transport === 'openssh') match(seen, /ssh-\d+\.config/)
      doesNotMatch(seen, /love-lace/)
      const failure = await host('echo love-lace; false').catch((error: unknown) => error)
      doesNotMatch(inspect(failure, { depth: 9 }) + JSON.stringify(failure) + String(failure), /love-lace/)
      doesNotMatch(inspect(host, { depth: 9, showHidden: true }) + JSON.stringify(host), /love-lace/)
    })
  })
