import { deepEqual, doesNotMatch, equal, match, ok, rejects } from 'node:assert/strict'
import { spawn } from 'node:child_process'
import type { EventEmitter } from 'node:events'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Writable } from 'node:stream'
import { inspect } from 'node:util'
import type { Channel } from 'ssh2'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { freePort } from '../../../../test/helpers/port.ts'
import { type Device, DeviceError, device, type Place, secret } from '../../src/index.ts'
import { attach, type PasswordOptions, type PasswordServer, startPasswordServer } from '../bed/passwords.ts'
import { describeNeeding } from '../bed/programs.ts'
import { captureWarnings } from '../bed/warnings.ts'

const BARE = { shell: false } as const
/** More than the pipes hold, and less than ssh's window. */
const LONG_BYTES = 1_000_000
const DEBUG_OUTPUT = /debug\d|client-session|mux-control|, env \d/

/** The replies of a host without a shell. All but `stay` end with the host hanging up. */
const REPLIES: Record<string, (channel: Channel, hangUp: () => void) => void> = {
  stay: (channel) => {
    channel.exit(0)
    channel.end('noon\n')
  },
  short: (channel, hangUp) => finish(channel, 'noon\n', hangUp),
  long: (channel, hangUp) => finish(channel, 'x'.repeat(LONG_BYTES), hangUp),
  unended: (channel, hangUp) =>
    channel.write('noon\n', () => {
      channel.exit(0)
      hangUp()
    }),
  unfinished: (channel, hangUp) => channel.write('no', hangUp),
}

function finish(channel: Channel, output: string, hangUp: () => void): void {
  channel.write(output, () => {
    channel.exit(0)
    channel.eof()
    hangUp()
  })
}

describeNeeding(['ssh'], 'exec() with shell: false', () => {
  const folder = freshFolder()
  const [servers, hosts]: [PasswordServer[], Device[]] = [[], []]
  afterEach(async () => {
    await Promise.all(hosts.splice(0).map((each) => each.close()))
    await Promise.all(servers.splice(0).map((each) => each.stop()))
  })

  async function startServer(options: PasswordOptions = {}): Promise<PasswordServer> {
    const serve = (session: EventEmitter) =>
      session.on('exec', (accept: () => Channel, _: unknown, { command }: { command: string }) => {
        const [channel, reply] = [accept(), REPLIES[command]]
        if (reply === undefined) return attach(channel, spawn('sh', ['-c', command], { detached: true }))
        // Wait for the end of the input, because ssh would otherwise write to the closed connection
        channel.on('error', () => {}).resume()
        channel.on('end', () => reply(channel, server.hangUp))
      })
    const server = await startPasswordServer({ serve, ...options })
    servers.push(server)
    return server
  }
  const placeOf = ({ port }: { port: number }, more: Partial<Place> = {}): Place => ({
    url: `ssh://ada:lovelace@127.0.0.1:${port}`,
    knownHosts: join(folder(), 'known_hosts'),
    identity: join(folder(), 'none'),
    ...more,
  })
  const connect = (...route: Place[]): Device => {
    const host = device(route, { connectTimeout: 60_000, timeout: 60_000 })
    hosts.push(host)
    return host
  }
  const failureOf = async (call: Promise<unknown>): Promise<DeviceError> => {
    const error = await call.catch((cause: unknown) => cause)
    ok(error instanceof DeviceError, inspect(error))
    return error
  }

  /** Runs `long`, and takes its output only after ssh has disconnected. */
  function readLate(host: Device, server: PasswordServer) {
    let written = 0
    const stdout = new Writable({
      write: (bytes: Buffer, _, done) =>
        void server.left().then(() => {
          written += bytes.length
          done()
        }),
    })
    // A call can fail while bytes still wait in the stream
    const countReceived = () => written + stdout.writableLength
    return { countReceived, call: host.exec('long', { ...BARE, stdout }) }
  }

  it('fails with the number of bytes that ssh has dropped, and logs in again for the next call', async () => {
    const server = await startServer()
    const host = connect(placeOf(server))
    const { countReceived, call } = readLate(host, server)
    const { name, message, delivered } = await failureOf(call)
    deepEqual([name, delivered], ['ConnectionLost', 'unknown'])
    match(message, new RegExp(`status 0, .* dropped ${LONG_BYTES - countReceived()} bytes .* 'ssh2'`))
    equal((await host.exec('stay', BARE)).text, 'noon')
  })

  it('returns the whole output with ssh2, as that error advises', async () => {
    const host = connect(placeOf(await startServer(), { transport: 'ssh2' }))
    equal((await host.exec('long', BARE)).stdout.length, LONG_BYTES)
  })

  it("fails if the host hangs up without ending the output, which onError: 'continue' returns", async () => {
    const host = connect(placeOf(await startServer()))
    await rejects(host.exec('unended', BARE), { name: 'CommandFailed', message: /may be cut.* 'continue'/ })
    const { ok, status, text } = await host.exec('unended', { ...BARE, onError: 'continue' })
    deepEqual([ok, status, text], [false, null, 'noon'])
  })

  it('only warns if the log lacks the number, because another kind of call has logged in', async () => {
    const server = await startServer()
    const host = connect(placeOf(server))
    await host.exec('true')
    match(String(await captureWarnings(() => readLate(host, server).call)), /end may be missing/)
  })

  it('does not warn of a whole output, whether the host stays or hangs up', async () => {
    const host = connect(placeOf(await startServer()))
    const warnings = await captureWarnings(async () => {
      for (const command of ['stay', 'stay', 'short']) equal((await host.exec(command, BARE)).text, 'noon')
    })
    deepEqual(warnings, [])
  })

  it('judges each of several concurrent calls by its own output', async () => {
    const [steady, server] = [await startServer(), await startServer()]
    const [other, host] = [connect(placeOf(steady)), connect(placeOf(server))]
    const runMixed = (each: Device) =>
      [0, 1, 2, 3, 4].map((index) => (index % 2 ? each.exec('echo noon') : each.exec('stay', BARE)))
    const warnings = await captureWarnings(async () => {
      const whole = Promise.all([...runMixed(host), ...runMixed(other)])
      await rejects(readLate(host, server).call, /dropped \d+ bytes/)
      for (const { text } of await whole) equal(text, 'noon')
    })
    deepEqual([warnings, server.attempts.length, steady.attempts.length], [[], 1, 1])
  })

  for (const kind of ['a jump host', 'a ProxyJump'])
    it(`reports a cut output, but not a whole one, behind ${kind}`, async () => {
      const [gate, server] = [await startServer(), await startServer()]
      const sshConfig = join(folder(), 'config')
      const lines = [
        ...['Host gate', 'HostName 127.0.0.1', `Port ${gate.port}`, 'User ada', 'IdentityFile none'],
        ...[`UserKnownHostsFile ${join(folder(), 'known_hosts')}`, 'Host 127.0.0.1', 'ProxyJump gate'],
      ]
      writeFileSync(sshConfig, lines.join('\n'))
      const host =
        kind === 'a jump host'
          ? connect(placeOf(gate), placeOf(server))
          : connect(placeOf(server, { sshConfig, secrets: { 'ada@127.0.0.1': secret('lovelace') } }))
      deepEqual(await captureWarnings(() => host.exec('stay', BARE)), [])
      // The report depends on when ssh first writes to its proxy, which has exited. And the jump host
      // disconnects before ssh does, so the reader may be in time
      const { countReceived, call } = readLate(host, server)
      const reports = await captureWarnings(() => call).catch(String)
      if (countReceived() < LONG_BYTES) match(String(reports), /^ConnectionLost|end may be missing/)
      deepEqual(gate.forwarded, [`127.0.0.1:${server.port}`])
    })

  describe("shows nothing of ssh's more detailed log", () => {
    const causeOf = ({ message }: Error) => message.replace(/\.( The command may still be running.*)?$/, '')
    const startDropping = async (): Promise<PasswordServer> => {
      const server: PasswordServer = await startServer({ beforeSession: () => server.drop() })
      return server
    }
    const routes: Record<string, () => Promise<Place[]>> = {
      'a closed port': async () => [placeOf({ port: await freePort('tcp') })],
      'a wrong password': async () => [placeOf(await startServer({ password: 'other' }))],
      'an unknown host key': async () => [placeOf(await startServer(), { hostKey: 'known' })],
      'a wrong password for a jump host': async () => [
        placeOf(await startServer({ password: 'other' })),
        placeOf(await startServer()),
      ],
      'a connection that ends before the channel is open': async () => [placeOf(await startDropping())],
    }
    for (const [title, createRoute] of Object.entries(routes))
      it(`in the error for ${title}`, async () => {
        const route = await createRoute()
        const usual = await failureOf(connect(...route).exec('true'))
        // ssh's note about a new host key can be part of the message
        rmSync(join(folder(), 'known_hosts'), { force: true })
        const bare = await failureOf(connect(...route).exec('first line\ndebug ip ospf\nlast line', BARE))
        equal(bare.name, usual.name)
        equal(causeOf(bare), causeOf(usual))
        doesNotMatch(inspect(bare, { depth: 9 }), DEBUG_OUTPUT)
      })

    it('in the error or the transcript of a call that was cut', async () => {
      const server = await startServer()
      const [host, transcript] = [connect(placeOf(server)), join(folder(), 'transcript')]
      host.record(transcript)
      await captureWarnings(async () => {
        for (const call of [host.exec('unfinished', BARE), readLate(host, server).call].map(failureOf)) {
          const error = await call
          equal(error.name, 'ConnectionLost')
          doesNotMatch(inspect(error, { depth: 9 }), DEBUG_OUTPUT)
        }
      })
      await host.close()
      doesNotMatch(readFileSync(transcript, 'utf8'), DEBUG_OUTPUT)
    })
  })
})
