import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import crypto from 'node:crypto'
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { itWith } from '../../../../test/helpers/describe-with.ts'
import { freePort } from '../../../../test/helpers/port.ts'
import { type Device, device, type Place, type Target } from '../../src/index.ts'
import { type BoxOptions, startBox } from '../bed/box.ts'
import { testFolder } from '../bed/folder.ts'
import { startPasswordServer } from '../bed/passwords.ts'
import { describeNeeding, SSH_LOGIN } from '../bed/programs.ts'
import { HAS_SSHD, startSshd } from '../bed/sshd.ts'
import { HAS_TELNETD, startTelnetd } from '../bed/telnetd.ts'
import { startTerminalServer } from '../bed/terminal-server.ts'

describeNeeding(
  [...SSH_LOGIN, 'busybox sh', 'busybox telnet', 'which'],
  'connecting onward from the command line of a hop',
  () => {
    const { path, remove } = testFolder()
    const started: { stop(): Promise<void> }[] = []
    const opened: Device[] = []
    const programs = `${path}:${process.env.PATH}`
    before(() => {
      const find = (name: string) => execFileSync('which', [name], { encoding: 'utf8' }).trim()
      symlinkSync(find('busybox'), join(path, 'telnet'))
      // ssh ignores HOME, so redirect its files to avoid touching those of the user who runs the tests
      const none = join(path, 'none')
      const options = `-F none -o UserKnownHostsFile=${path}/hop_hosts -o IdentityFile=${none} -o IdentityAgent=none`
      writeFileSync(join(path, 'ssh'), `#!/bin/sh\nexec ${find('ssh')} ${options} "$@"\n`, { mode: 0o700 })
    })
    afterEach(async () => {
      await Promise.all(opened.splice(0).map((each) => each.close()))
      await Promise.all(started.splice(0).map((each) => each.stop()))
    })
    after(remove)

    const run = async <Server extends { stop(): Promise<void> }>(
      server: Promise<Server>,
    ): Promise<Server> => {
      started.push(await server)
      return server
    }
    const through = (...targets: Target[]): Device => {
      const made = device(targets)
      opened.push(made)
      return made
    }
    const ssh = (port: number, more: Partial<Place> = {}): Place => ({
      url: `ssh://ada:lovelace@127.0.0.1:${port}`,
      knownHosts: join(path, 'known_hosts'),
      identity: join(path, 'none'),
      ...more,
    })
    /** A shell in which telnet is available. */
    const gate = () => run(startTelnetd(`#!/bin/sh\nPATH=${programs} PS1='gate$ ' exec busybox sh\n`))

    itWith('busybox telnetd', HAS_TELNETD)('reaches a telnet device from a telnet hop', async () => {
      const [hop, target] = [await gate(), await run(startTelnetd())]
      const host = through(`telnet://127.0.0.1:${hop.port}`, `telnet://ada:lovelace@127.0.0.1:${target.port}`)
      equal(await host('echo a'), 'a')
      equal((await host.run('sh -c "exit 42"')).status, 42)
      equal(host.reached, `ada@127.0.0.1:${target.port}`)
      await host.run('exit')
      equal(host.mode, null)
      equal(await host('echo b'), 'b')
    })

    it("works from a terminal server, without confusing its prompt with the device's", async () => {
      const hop = await run(startTerminalServer('gate>'))
      const login = { user: 'ada', password: 'lovelace' }
      const box = await run(startBox({ prompt: 'sw1#', login }))
      const host = through(`telnet://127.0.0.1:${hop.port}`, `telnet://ada:lovelace@127.0.0.1:${box.port}`)
      match(await host('version'), /^Version 1/)
      const port = await freePort('tcp')
      await rejects(through(`telnet://127.0.0.1:${hop.port}`, `telnet://127.0.0.1:${port}`)('version'), {
        name: 'ConnectionRefused',
        hop: `127.0.0.1:${port}`,
        message: /cannot be reached from 127\.0\.0\.1:\d+: % Connection refused by remote host$/,
      })
      deepEqual(hop.typed, ['', `telnet 127.0.0.1 ${box.port}`, '', `telnet 127.0.0.1 ${port}`])
    })

    it('sends the command to neither the device nor the hop if the device disconnects during login', async () => {
      const hop = await run(startTerminalServer('gate>'))
      const greet: BoxOptions['greet'] = async ({ ask, say, end }) => {
        await ask('Password: ')
        say('% Bad passwords\r\n')
        end()
        // No prompt follows
        await new Promise(() => {})
      }
      const box = await run(startBox({ prompt: 'sw1#', greet }))
      const host = through(`telnet://127.0.0.1:${hop.port}`, `telnet://:lovelace@127.0.0.1:${box.port}`)
      await rejects(host('reload'), { name: 'AuthenticationFailed', hop: `127.0.0.1:${box.port}` })
      deepEqual(hop.typed, ['', `telnet 127.0.0.1 ${box.port}`])
    })

    it("reaches an ssh device from an ssh hop with onward: 'shell'", async () => {
      const hop = await run(startPasswordServer({ programs }))
      const target = await run(startPasswordServer({ password: 'byron' }))
      const next = `ssh://ada:byron@127.0.0.1:${target.port}`
      const host = through(ssh(hop.port, { onward: 'shell' }), next)
      equal(await host('echo a'), 'a')
      deepEqual([hop.forwarded, target.attempts], [[], ['byron']])
      match(
        readFileSync(join(path, 'hop_hosts'), 'utf8'),
        new RegExp(`^\\[127\\.0\\.0\\.1\\]:${target.port} `),
      )
      const wrong = through(ssh(hop.port, { onward: 'shell' }), next.replace('byron', 'wrong'))
      await rejects(wrong('id'), { name: 'AuthenticationFailed', hop: `ada@127.0.0.1:${target.port}` })
      deepEqual(target.attempts, ['byron', 'wrong'])
    })

    it('keeps the session if the prompts of the device and the hop differ only in digits', async () => {
      const [hop, target] = [await run(startPasswordServer({ programs })), await run(startPasswordServer())]
      const host = through(ssh(hop.port, { onward: 'shell' }), `ssh://ada:lovelace@127.0.0.1:${target.port}`)
      // The prompt that a shell is given has the first 8 characters of a UUID
      const { randomUUID } = crypto
      let mark = 10_000_000
      crypto.randomUUID = () => `${mark++}${randomUUID().slice(8)}` as crypto.UUID
      syncBuiltinESMExports()
      try {
        equal(await host('echo a'), 'a')
      } finally {
        crypto.randomUUID = randomUUID
        syncBuiltinESMExports()
      }
      deepEqual([hop.attempts, target.attempts], [['lovelace'], ['lovelace']])
    })

    it("reports the ssh or telnet client's error if the hop's shell exits together with the client", async () => {
      const [hop, port] = [await run(startPasswordServer({ programs })), await freePort('tcp')]
      for (const protocol of ['telnet', 'ssh'])
        await rejects(through(ssh(hop.port, { onward: 'shell' }), `${protocol}://127.0.0.1:${port}`)('id'), {
          name: 'ConnectionRefused',
          message: /cannot be reached from ada@127\.0\.0\.1:\d+: .*Connection refused$/,
        })
    })

    it('refuses a fingerprint before the password if a wrapper of ssh forces its known_hosts', async () => {
      const [hop, target] = [await run(startPasswordServer({ programs })), await run(startPasswordServer())]
      const to = (more: Partial<Place>) => through(ssh(hop.port, { onward: 'shell' }), ssh(target.port, more))
      equal(await to({})('echo a'), 'a')
      await rejects(to({ hostKey: `SHA256:${'A'.repeat(43)}` })('echo a'), {
        name: 'HostKeyRefused',
        message: /has not shown the host key/,
      })
      deepEqual(target.attempts, ['lovelace'])
    })

    for (const [question, isAboutKey] of [
      ['Unknown peer 3f:a1:09. Trust it? (yes/no): ', true],
      ['(Contact noc@example.com) \r\nThe host key is new. Continue (yes/no)? ', true],
      ['Do you acknowledge the statement above? (yes/no): ', false],
    ] as const)
      it(`${isAboutKey ? 'lets hostKey decide' : 'confirms'} ${JSON.stringify(question)} on a router`, async () => {
        const commands: BoxOptions['commands'] = {
          ssh: async (talk) => {
            if ((await talk.ask(question)) === 'yes') talk.prompt = 'sw1#'
          },
        }
        const hop = await run(startBox({ prompt: 'gate>', commands }))
        for (const hostKey of ['known', `SHA256:${'A'.repeat(43)}`, 'new'] as const) {
          const host = through(`telnet://127.0.0.1:${hop.port}`, { url: 'ssh://ada@127.0.0.1', hostKey })
          const isRefused = isAboutKey && hostKey !== 'new'
          if (isRefused || hostKey.startsWith('SHA256'))
            await rejects(host.open(), { name: 'HostKeyRefused' })
          else match(await host('version'), /^Version 1/)
          equal(hop.typed.splice(0).includes('yes'), !isRefused)
        }
      })

    itWith('sshd', HAS_SSHD)('enforces the hostKey option of the device', async () => {
      const [hop, target] = [await run(startPasswordServer({ programs })), await run(startSshd())]
      const to = (hostKey: NonNullable<Place['hostKey']>) =>
        through(ssh(hop.port, { onward: 'shell' }), { url: `ada@127.0.0.1:${target.port}`, hostKey })
      // With the right key, the login proceeds and fails for lack of a password
      await rejects(to(`SHA256:${'A'.repeat(43)}`)('id'), { name: 'HostKeyRefused' })
      await rejects(to('known')('id'), { name: 'HostKeyRefused' })
      await rejects(to(`SHA256:${target.fingerprint}`)('id'), { name: 'SecretMissing' })
    })
  },
)
