import { deepEqual, equal, ok, rejects } from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { PassThrough } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { SEED } from '../../../../test/helpers/random.ts'
import { device } from '../../src/index.ts'
import { describeWithHost } from '../bed/linux-host.ts'
import { captureWarnings } from '../bed/warnings.ts'
import { Link } from '../endings/link.ts'

const connectTimeout = 60_000

/** Runs `work` while timers of 30 s, the default timeout, expire after 50 ms. */
async function withShortDefault(work: () => Promise<unknown>): Promise<void> {
  const { setTimeout: original } = globalThis
  const spy = (callback: () => void, ms: number, ...rest: []) =>
    original(callback, ms === 30_000 ? 50 : ms, ...rest)
  Object.assign(globalThis, { setTimeout: spy })
  await work().finally(() => Object.assign(globalThis, { setTimeout: original }))
}

describeWithHost('the time limits of exec()', (server) => {
  for (const transport of ['openssh', 'ssh2'] as const) {
    const place = { ...server.placeOf('ada'), transport }

    it(`do not end a command that copies random bytes (${transport})`, async () => {
      await using host = device(place, { connectTimeout, timeout: 600_000 })
      const random = createHash('shake128', { outputLength: 6e6 }).update(String(SEED)).digest()
      // A mark begins with 0x1e
      for (const stdin of [random, random.map((byte) => (byte < 80 ? 0x1e : byte))]) {
        const stdout = new PassThrough()
        const [copy] = await Promise.all([
          buffer(stdout),
          host.exec('cat', { stdin, stdout }).finally(() => stdout.end()),
        ])
        ok(copy.equals(stdin))
      }
    })

    it(`apply after more than 64 KiB of input only if they are given (${transport})`, async () => {
      await using host = device(place, { connectTimeout })
      await using limited = device(place, { connectTimeout, timeout: 30_000 })
      const [stdin, timedOut] = [Buffer.alloc(65_537), /^Timeout.*from the last input sent/]
      const check = async () => {
        equal((await host.exec('sleep 0.3; wc -c', { stdin })).text, '65537')
        await limited.exec('sleep 0.3', { timeout: Number.POSITIVE_INFINITY })
        await rejects(host.exec('sleep 600', { stdin: stdin.subarray(1) }), timedOut)
        await rejects(host.exec('sleep 600', { stdin, timeout: 30_000 }), timedOut)
        await rejects(limited.exec('sleep 600', { stdin }), timedOut)
      }
      deepEqual(await captureWarnings(() => withShortDefault(check)), [])
    })
  }

  it('are not needed to tell a dead link from a quiet command', async () => {
    const [config, sshConfig] = [readFileSync(server.sshConfig, 'utf8'), `${server.sshConfig}.alive`]
    writeFileSync(sshConfig, `${config}ServerAliveInterval 1\nServerAliveCountMax 5\n`)
    const check = async (transport: 'openssh' | 'ssh2', isDead: boolean) => {
      const link = new Link()
      const port = await link.open(Number(/^Port (\d+)/.exec(config)?.[1]))
      await using host = device(
        { url: `ssh://ada@127.0.0.1:${port}`, sshConfig, transport },
        { connectTimeout },
      )
      const stdout = new PassThrough().once('data', () => isDead && link.stall())
      return await host
        .exec('echo; sleep 7', { stdin: Buffer.alloc(100_000), stdout })
        .then(
          ({ status }) => status,
          ({ name }) => name,
        )
        .finally(() => link.close())
    }
    deepEqual(await Promise.all([check('openssh', true), check('ssh2', true), check('ssh2', false)]), [
      'ConnectionLost',
      'ConnectionLost',
      0,
    ])
  })

  it('close() ends an ssh that does not react to SIGTERM', async () => {
    const [folder, { env }] = [server.homeOf('postgres'), process]
    const script = `#!/bin/sh\nPATH=\${PATH#*:}\ncase " $* " in *' -N '*) trap '' TERM; ssh "$@"; exec sleep 100; esac\nexec ssh "$@"\n`
    writeFileSync(`${folder}/ssh`, script, { mode: 0o755 })
    const host = device(server.placeOf('ada'), { connectTimeout })
    process.env = { ...env, PATH: `${folder}:${env.PATH}` }
    await host.exec('true').finally(() => Object.assign(process, { env }))
    const start = performance.now()
    await host.close()
    ok(performance.now() - start < 50_000)
  })
})
