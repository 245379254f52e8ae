import assert from 'node:assert/strict'
import { readFileSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Program } from '../../packages/remote/test/helpers/programs.ts'
import { freshFolder } from '../helpers/folder.ts'
import { describeOnLinux } from '../helpers/linux.ts'

const ROOT = join(import.meta.dirname, '../..')
const CZMQ = join(ROOT, 'dist/cli.js')
const REMOTE = join(ROOT, 'packages/remote/dist/cli/main.js')
const ENGINE = join(ROOT, 'packages/engine/dist/cli/main.js')
const DEVICE = join(ROOT, 'packages/device/dist/cli/main.js')

/** Makes a command write to stderr on SIGUSR2, because most servers do so only after a rare warning. */
const LOGGER = `process.on('SIGUSR2', () => {
  process.stderr.write('a warning\\n', () => setImmediate(() => require('fs').writeSync(1, 'logged\\n')))
})`

/** A service whose engine prints more than the service would buffer. */
const SERVICE = `import { Engines } from ${JSON.stringify(join(ROOT, 'packages/engine/dist/index.js'))}
async function work() {
  const engines = await Engines.start({ count: 1 })
  const print = () => {
    for (let line = 0; line < 300; line++) console.error('x'.repeat(10_000))
    return 42
  }
  return engines.run(print).finally(() => engines.close())
}
export const interfaces = { 'com.foo.it': { work } }`

describeOnLinux('a command whose stderr cannot be written', function () {
  this.timeout(180_000)
  const programs: Program[] = []
  afterEach(() => Promise.all(programs.splice(0).map((each) => each.close())))
  const folder = freshFolder()
  const at = (name: string): string => `ipc://${folder()}/${name}`

  /** Starts Node.js after a shell command that redirects stderr. */
  function startAfter(redirection: string, ...args: string[]): Program {
    const script = `${redirection}; exec "$@"`
    const program = new Program('bash', ['-c', script, 'bash', process.execPath, ...args], folder())
    programs.push(program)
    return program
  }

  async function stop(program: Program): Promise<void> {
    program.process.kill('SIGTERM')
    assert.equal(await program.waitForExit(), 0)
  }

  const readResult = async (program: Program) => [await program.readLine(), await program.waitForExit()]

  const REDIRECTIONS = {
    full: 'exec 2>/dev/full',
    closed: 'exec 2>&-',
    'a broken pipe': 'exec 2> >(:); wait $!',
  }
  for (const [state, redirection] of Object.entries(REDIRECTIONS))
    describe(`because it is ${state}`, () => {
      const start = (...args: string[]): Program => startAfter(redirection, ...args)

      /** Starts a server, and lets it write to stderr twice. */
      async function serve(...args: string[]): Promise<Program> {
        writeFileSync(join(folder(), 'logger.cjs'), LOGGER)
        const server = start('--require=./logger.cjs', ...args)
        await server.readLine()
        for (const _ of [1, 2]) {
          server.process.kill('SIGUSR2')
          while ((await server.readLine()) !== 'logged');
        }
        return server
      }

      it('exits with 2 after invalid usage', async () => {
        for (const command of [CZMQ, REMOTE, ENGINE, DEVICE])
          assert.equal(await start(command, '--unknown').waitForExit(), 2, command)
      })

      it('goes on as a nameserver, gateway, host or agent', async () => {
        const names = await serve(REMOTE, 'ns', '--address', at('names'))
        for (const args of [
          [REMOTE, 'http', '--http-port', '0'],
          [REMOTE, 'pyro', '--pyro-port', '0'],
          [ENGINE, '--verbose', '--address', at('host')],
          [DEVICE, 'agent', '--host', 'local:///bin/sh', '--address', at('agent')],
        ])
          await stop(await serve(...args, '--nameserver', at('names')))
        await stop(names)
      })

      it('goes on as a host on stdin and stdout', async () => {
        const host = await serve(ENGINE, '--stdio')
        host.process.stdin?.end()
        assert.equal(await host.waitForExit(), 0)
      })

      it("goes on as a service that logs its calls, and forwards an engine's output", async () => {
        writeFileSync(join(folder(), 'service.mjs'), SERVICE)
        const service = start(REMOTE, 'run', './service.mjs', '--verbose', '--address', at('service'))
        await service.readLine()
        const call = start(REMOTE, 'call', 'com.foo.it', 'work', '--at', at('service'), '--timeout', '90s')
        assert.deepEqual(await readResult(call), ['42', 0])
        await stop(service)
      })

      it('exchanges messages while it reports its peers', async () => {
        start(CZMQ, 'rep', `@${at('socket')}`, '--echo', '--verbose')
        const client = start(CZMQ, 'req', at('socket'), '--verbose')
        client.process.stdin?.end('hello\n')
        assert.deepEqual(await readResult(client), ['hello', 0])
      })

      it("prints the result of a host's command that writes to stderr", async () => {
        const command = start(DEVICE, 'exec', 'seq 100000 >&2; echo done', '--host', 'local:///bin/sh')
        assert.deepEqual(await readResult(command), ['done', 0])
      })

      it("waits at exit for a module's unsent messages", async () => {
        // The message waits for longer than the delay of the notice on stderr
        const source = `import { Push } from ${JSON.stringify(join(ROOT, 'dist/index.js'))}
          export const push = new Push({ linger: 1500 })
          push.connect('${at('absent')}')
          await push.send('unsent')
          export const interfaces = { 'com.foo.it': { work() {} } }`
        writeFileSync(join(folder(), 'service.mjs'), source)
        const service = start(REMOTE, 'run', './service.mjs', '--address', at('service'))
        await service.readLine()
        const begin = performance.now()
        await stop(service)
        assert(performance.now() - begin > 1400)
      })
    })

  it('continues its log once there is room', async () => {
    const log = join(folder(), 'log')
    writeFileSync(log, Buffer.alloc(1024))
    const echo = startAfter('ulimit -f 1; exec 2>>log', REMOTE, 'echo', '--verbose', '--address', at('echo'))
    await echo.readLine()
    const call = () =>
      startAfter(':', REMOTE, 'call', 'org.czmq.echo', 'slow', '1', '--at', at('echo'), '--timeout', '90s')
    assert.equal(await call().waitForExit(), 0)
    truncateSync(log)
    assert.equal(await call().waitForExit(), 0)
    await stop(echo)
    assert.match(readFileSync(log, 'utf8'), /"method":"slow"/)
  })
})
