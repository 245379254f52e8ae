import { deepEqual, equal, match, notEqual, ok, rejects } from 'node:assert/strict'
import { execFile, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { freePort } from '../../../../test/helpers/port.ts'
import { type Engine, EngineDied, Engines, module, python, Table } from '../../src/index.ts'
import { waitForExit } from '../exit.ts'
import { TYPESCRIPT_FLAGS } from '../hosts/machines.ts'
import { collect } from '../items.ts'
import { findMissingPrerequisite, SshServer } from './server.ts'

const missingPrerequisite = findMissingPrerequisite()
const double = python<(value: number) => number>('lambda value: value * 2')
const loop = python<() => void>(`
  def loop():
      while True:
          pass`)
/** Runs C code that holds the GIL, so it cannot be interrupted. */
const holdGil = python<() => void>('lambda: sum(range(10**12))')
/** Prints a line whenever a process starts, so that the test knows when to act. */
const PROGRAM = `import { Engines, python } from '@czmq/engine'
const [host, args] = process.argv.slice(1)
const engines = await Engines.ssh([host], { count: 1, language: 'python', ssh: { args: JSON.parse(args) } })
console.log(engines.at(0).info.pid)
if (host === 'p1') engines.run(python('lambda: sum(range(10**12))'))`

describeWith(missingPrerequisite ?? 'sshd', missingPrerequisite === null, 'Engines.ssh', () => {
  let server: SshServer

  before(async () => {
    server = await new SshServer().start()
  })
  after(() => server[Symbol.asyncDispose]())

  for (const [host, language, file, format] of [
    ['n1', 'node', 'tax.mjs', (rate: number) => `export const rate = () => ${rate}`],
    ['p1', 'python', 'tax.py', (rate: number) => `rate = lambda: ${rate}`],
  ] as const)
    it(`installs a new version of ${file} only with restart`, async () => {
      await using engines = await Engines.ssh([host], {
        count: 1,
        language,
        ssh: { args: ['-F', server.file('config')] },
      })
      const { rate } = module<{ rate(): number }>(language === 'node' ? `./${file}` : 'tax')
      const path = server.file(file)
      writeFileSync(path, format(19))
      await engines.each.install(path)
      equal(await engines.run(rate), 19)

      writeFileSync(path, format(21))
      await rejects(engines.each.install(path), /has changed nothing/)
      await engines.each.install(path, { restart: true })
      equal(await engines.run(rate), 21)
    })

  it('runs the ssh.ts example', async () => {
    // The only ssh on the example's PATH has the configuration of the test's server
    const folder = server.file('example')
    mkdirSync(folder)
    const wrapper = `#!/bin/sh\nexec /usr/bin/ssh -F "${server.file('config')}" "$@"\n`
    writeFileSync(join(folder, 'ssh'), wrapper, { mode: 0o755 })

    const args = [...TYPESCRIPT_FLAGS, join(import.meta.dirname, '../../examples/ssh.ts'), 'p1', 'p2']
    const env = { ...process.env, PATH: folder }
    const { stdout } = await promisify(execFile)(process.execPath, args, { env })
    equal(stdout, '[ 1, 4, 9 ]\n')
  })

  it('starts one Node.js engine per core on a host with czmq-engine', async () => {
    await using engines = await Engines.ssh(['n1'], { ssh: server.ssh })
    equal(engines.length, Number(execFileSync('nproc')))
    deepEqual(await engines.map((value: number) => value + 1, [1, 2, 3]).toArray(), [2, 3, 4])
  })

  it('supports setup, maxTasks, args, streams and tables with Node.js engines', async () => {
    const setup = (value: string) => Object.assign(process.env, { PREPARED: value })
    await using engines = await Engines.ssh(['n1'], {
      count: 1,
      ssh: server.ssh,
      setup: [setup, 'a'],
      maxTasks: 2,
    })
    const joined = (item: number, more: string) => `${process.env.PREPARED}${item}${more}`
    deepEqual(await engines.map(joined, [1, 2, 3], { args: ['b'] }).toArray(), ['a1b', 'a2b', 'a3b'])
    const rows = function* (table: Table) {
      yield* table
    }
    deepEqual(await collect(engines.stream(rows, Table.from([{ x: 1 }, { x: 2 }]))), [{ x: 1 }, { x: 2 }])
  })

  it('finds programs that are only on the PATH of a login shell', async () => {
    await using engines = await Engines.ssh(['nvm'], { count: 1, ssh: server.ssh })
    equal(await engines.run(() => process.version), process.version)
  })

  it('starts Python engines on a host that has only Python', async () => {
    const options = {
      env: { GREETING: "it's $HOME" },
      cwd: '/usr',
      command: '/usr/bin/python3',
      args: ['-O'],
    }
    await using engines = await Engines.ssh(['p1'], { ...options, language: 'python', ssh: server.ssh })
    equal(engines.length, Number(execFileSync('nproc')))
    const about = python<() => unknown>(
      '(lambda: [__import__("os").environ["GREETING"], __import__("os").getcwd(), __debug__])',
    )
    deepEqual(await engines.run(about), ["it's $HOME", '/usr', false])
    const large = new Uint8Array(3_000_000).fill(7)
    deepEqual(await engines.run(python<(data: Uint8Array) => Uint8Array>('lambda data: data'), large), large)
  })

  it('distributes a map across hosts, and selects engines by host name', async () => {
    const options = { count: 1, language: 'python', ssh: server.ssh } as const
    await using engines = await Engines.ssh(['n1', 'p2'], options)
    const items = Array.from({ length: 500 }, (_, index) => index)
    deepEqual(
      await engines.map(double, items).toArray(),
      items.map((item) => item * 2),
    )
    const [found] = engines.where({ host: 'p2' })
    match(found?.name ?? '', /^p2-python-\d+$/)
    equal(found?.info.host, 'p2')
    equal(engines.where({ host: 'n1' }).length, 1)
  })

  it('interrupts an infinite Python loop, replaces an uninterruptible engine, and reports deaths', async () => {
    await using engines = await Engines.ssh(['p1'], { count: 1, language: 'python', ssh: server.ssh })
    const engine = engines.at(0) as Engine
    const { pid } = engine.info
    await engine.set({ kept: 1 })
    await rejects(engine.with({ timeout: 50 }).run(loop), { name: 'TimeoutError' })
    equal(await engine.get('kept'), 1)
    await rejects(engine.with({ timeout: 50 }).run(holdGil), { name: 'TimeoutError' })
    equal(await engine.run(double, 2), 4)
    notEqual(engine.info.pid, pid)
    const exit = python<() => void>(
      'lambda: print("the end", file=__import__("sys").stderr) or __import__("os")._exit(3)',
    )
    await rejects(engine.run(exit), (error) => {
      ok(error instanceof EngineDied)
      deepEqual([error.exitCode, error.output], [3, 'the end'])
      return true
    })
    equal(await engine.run(double, 3), 6)
  })

  for (const [first, second] of [
    ['n1', 'n2'],
    ['p1', 'p2'],
  ] as const)
    it(`moves the tasks of a lost connection to other hosts, and leaves no processes behind (${first})`, async () => {
      const options = { count: 1, language: 'python', ssh: server.ssh } as const
      await using engines = await Engines.ssh([first, second], options)
      const lost = engines.where({ host: first }).at(0) as Engine
      const stuck = rejects(lost.run(holdGil), /The connection to .1 was lost/)
      const results = engines.map(double, [1, 2, 3, 4], { retries: 1 }).toArray()
      process.kill(getParentPid(getParentPid(lost.info.pid)))
      deepEqual(await results, [2, 4, 6, 8])
      await stuck
      await waitForExit(lost.info.pid)
    })

  it('detects an unresponsive host', async () => {
    const args = [...server.ssh.args, '-o', 'ServerAliveInterval=1', '-o', 'ServerAliveCountMax=1']
    await using engines = await Engines.ssh(['p1'], { count: 1, language: 'python', ssh: { args } })
    const engine = engines.at(0) as Engine
    const connection = getParentPid(getParentPid(engine.info.pid))
    const stuck = rejects(engine.run(loop), EngineDied)
    process.kill(connection, 'SIGSTOP')
    await stuck
    ok(process.kill(engine.info.pid, 0), 'the engine runs until sshd ends the connection')
    process.kill(connection, 'SIGKILL')
    await waitForExit(engine.info.pid)
  })

  it('has its engines stopped by ClientAliveInterval if the client is silent', async () => {
    await using strict = await new SshServer().start({ ClientAliveInterval: 1 })
    const pidFile = strict.file('client.pid')
    const args = ['-c', 'echo $$ > "$0"; exec ssh "$@"', pidFile, ...strict.ssh.args]
    await using engines = await Engines.ssh(['p1'], {
      count: 1,
      language: 'python',
      ssh: { command: '/bin/sh', args },
    })
    const { pid } = (engines.at(0) as Engine).info
    const client = Number(readFileSync(pidFile, 'utf8'))
    process.kill(client, 'SIGSTOP')
    await waitForExit(pid).finally(() => process.kill(client, 'SIGCONT'))
  })

  it('refuses ssh.port, and connects to the port once it is passed in args, as advised', async () => {
    const port = await freePort('tcp')
    // Keywords are case-insensitive, so the server listens on this port, too
    await using twoPorts = await new SshServer().start({ port })
    const getPort = python<() => number>('lambda: int(__import__("os").environ["SSH_CONNECTION"].split()[3])')
    const findUsedPort = async (ssh: object) => {
      await using engines = await Engines.ssh(['p1'], { count: 1, language: 'python', ssh })
      return await engines.run(getPort)
    }

    const message = await findUsedPort({ ...twoPorts.ssh, port }).then(String, String)
    match(message, /^TypeError: .*has no option 'port'/)

    const example = /such as \{ args: (\[.*\]) \}$/.exec(message)?.[1] ?? '[]'
    const args: string[] = JSON.parse(example.replaceAll("'", '"').replace('2222', String(port)))
    equal(await findUsedPort({ args: [...twoPorts.ssh.args, ...args] }), port)
  })

  it('does not keep the program alive, and stops the remote engines when the program exits or is killed', async () => {
    for (const [host, isKilled] of [
      ['p2', false],
      ['p1', true],
    ] as const) {
      const args = ['--input-type=module', '--eval', PROGRAM, host, JSON.stringify(server.ssh.args)]
      const program = spawn(process.execPath, args, {
        cwd: import.meta.dirname,
        stdio: ['ignore', 'pipe', 'inherit'],
      })
      const ended = once(program, 'exit')
      const [pid] = (await once(program.stdout, 'data')) as [Buffer]
      if (isKilled) program.kill('SIGKILL')
      deepEqual(await ended, isKilled ? [null, 'SIGKILL'] : [0, null])
      await waitForExit(Number(String(pid)))
    }
  })

  const node = { language: 'node' } as const
  const problems: [string, string, object, RegExp][] = [
    [
      'a host without czmq-engine',
      'empty',
      node,
      /^empty has no czmq-engine\. Install Node\.js and czmq-engine/,
    ],
    ['a host without Python', 'empty', { language: 'python' }, /^empty has neither python3 nor czmq-engine/],
    ['a refused key', 'stranger', node, /stranger by ssh: .*Permission denied.*\n.*ssh-copy-id stranger/],
    ['a new host key', 'new', node, /Host key verification failed\.\n.*connect once by hand: ssh new/],
    ['a changed host key', 'changed', node, /IDENTIFICATION HAS CHANGED(.|\n)*ssh-keygen -R changed/],
    ['an unknown host', 'unknown', node, /Could not resolve hostname.*\nCheck the name/],
    [
      'a missing interpreter',
      'p1',
      { language: 'python', command: 'python9' },
      /There is no interpreter python9/,
    ],
  ]
  for (const [what, host, options, message] of problems)
    it(`reports ${what}`, async () => {
      await rejects(Engines.ssh([host], { ...options, count: 1, ssh: server.ssh }), { message })
    })
})

/** Returns the parent of a process. */
function getParentPid(pid: number): number {
  return Number(execFileSync('ps', ['-o', 'ppid=', '-p', String(pid)]))
}
