import { deepEqual, equal, match, notEqual, ok, rejects } from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { on } from 'node:events'
import { readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { skipWithout } from '../../../../test/helpers/skip.ts'
import { until } from '../../../../test/helpers/until.ts'
import { KILL_DELAY_MS } from '../../src/host/task-stopper.ts'
import { type AnyFunction, type Engine, Engines, module, python, type StartOptions } from '../../src/index.ts'
import { useMachines } from '../hosts/machines.ts'
import { collect, range } from '../items.ts'
import { HAS_PYTHON } from '../started.ts'
import { rescheduleTimers } from '../timers.ts'

type UntypedFunction = (...args: unknown[]) => unknown
declare const factor: number
declare const kept: Buffer[]

const TASKS = {
  node: {
    setup: async (value: number) => {
      if (value < 0) throw new RangeError('no model')
      // A slow setup: tasks that did not wait for it would fail
      await new Promise((resolve) => setTimeout(resolve, 20))
      return Object.assign(globalThis, { factor: value, kept: [] })
    },
    scaled: (n: number) => [n * factor, process.pid],
    grow: (bytes: number) => kept.push(Buffer.alloc(bytes, 1)) && process.pid,
    pids: function* () {
      for (let n = 0; n < 100; n++) yield process.pid
    },
  },
  python: {
    setup: python(
      'def setup(value):\n  global factor, kept\n  if value < 0: raise ValueError("no model")\n  factor, kept = value, []\n  return object()',
    ),
    scaled: python('lambda n: [n * factor, __import__("os").getpid()]'),
    grow: python('lambda size: kept.append(b"x" * size) or __import__("os").getpid()'),
    pids: python('lambda: (__import__("os").getpid() for _ in range(100))'),
  },
} satisfies Record<string, Record<string, AnyFunction>>

/** Opens the file `path`, writes to it without flushing, and prints when the process exits. */
const WRITE_FILE_CODE = {
  node: `file = require('node:fs').createWriteStream(path); setTimeout(() => file.write('row'), 100); process.on('exit', () => console.log('bye'))`,
  python: `import atexit, ctypes\nfile = open(path, 'w'); file.write('row'); atexit.register(ctypes.CDLL(None).puts, b'bye')`,
}

/**
 * Prints 20 MB, and closes its connection to `port` once the program has stopped reading. It detects that
 * when the reply pipe is still full after two echoes, which take a whole iteration of the program's event
 * loop.
 */
const PRINT_CODE = `
import select, socket
echo = socket.create_connection(('127.0.0.1', port))
is_full = lambda: not select.select([], [4], [], 0)[1]
echoed = lambda: echo.send(b'?') and echo.recv(1)
for _ in range(2000):
    print('x' * 10000)
    if echo.fileno() >= 0 and is_full() and echoed() and echoed() and is_full():
        echo.close()`

/** Counts in `polls` how often an engine polls for a message. */
const COUNT_POLLS_CODE = {
  node: `polls = []; require('node:async_hooks').createHook({ init: (_, type) => type === 'Immediate' && polls.push(0) }).enable()`,
  python: `from czmq_engine import spinning\npolls = []\nspinning.select = lambda *args, select=spinning.select: polls.append(0) or select(*args)`,
}

/** A task that writes the file `path` in an asyncio task, and then runs `lastLine`. */
async function failIfExists(path: string): Promise<void> {
  if ((await import('node:fs')).existsSync(path)) throw new Error('no model')
  Object.assign(globalThis, { factor: 7 })
}

async function nextWarning(pattern: RegExp): Promise<string> {
  for await (const [{ message }] of on(process, 'warning')) if (pattern.test(message)) return message
  return ''
}

/** Runs the remote command locally, with only Python on the PATH. */
const RUN_LOCALLY_SCRIPT =
  'for command; do :; done; PATH=/usr/bin:/bin:/usr/local/bin SHELL=/bin/false; eval "$command"'
const ssh = (before = '') => ({ command: '/bin/sh', args: ['-c', before + RUN_LOCALLY_SCRIPT] })

describeWith('python3', HAS_PYTHON, 'the lifecycle of engines', () => {
  const { also, folder, nameserver, host, find } = useMachines()
  const local = async (options: StartOptions) => also(await Engines.start({ count: 1, ...options }))
  const bySsh = async (options: StartOptions) =>
    also(await Engines.ssh(['n1'], { count: 1, ssh: ssh(), ...options }))
  const onHost = async (options: StartOptions) => {
    const { address } = await nameserver()
    await host({ nameserver: address })
    return find({ nameserver: address, ...options })
  }
  const places = [
    ['node', 'here', local],
    ['python', 'here', local],
    ['python', 'over ssh', bySsh],
    ['python', 'on a host', onHost],
  ] as const

  for (const [language, place, start] of places)
    describe(`${language} ${place}`, () => {
      const { setup, scaled, grow, pids } = TASKS[language] as Record<
        keyof typeof TASKS.node,
        UntypedFunction
      >

      it('runs setup in each process, and replaces the process after exactly maxTasks items', async () => {
        const engines = await start({ language, setup: [setup, 3], maxTasks: 200 })
        const results = (await engines.map(scaled, range(450)).toArray()) as [number, number][]
        deepEqual(
          results.map(([value]) => value),
          range(450).map((n) => 3 * n),
        )
        const counts = [...new Set(results.map(([, pid]) => pid))].map(
          (pid) => results.filter((each) => each[1] === pid).length,
        )
        deepEqual([counts, engines.at(0)?.statistics.died], [[200, 200, 50], 0])
      })

      it('replaces an engine that exceeds maxMemory, without breaking its streams', async () => {
        const engines = await start({ language, setup: [setup, 1], maxMemory: 250e6 })
        const [first, second, third] = await engines.map(grow, [1, 260e6, 1]).toArray()
        deepEqual([second, third === first], [first, false])
        const items = engines.stream(pids)
        await items.next()
        equal(await engines.run(grow, 260e6), third)
        deepEqual(new Set(await collect(items)), new Set([third]))
        notEqual(await engines.run(grow, 1), third)
      })

      it('busy-polls in both the program and the engine if the spin option is set', async function () {
        if (availableParallelism() === 1) skipWithout(this, 'a second CPU core')
        const engine = (await start({ language, spin: 10_000 })).at(0) as Engine
        const immediates = () =>
          process.getActiveResourcesInfo().filter((name) => name === 'Immediate').length
        const before = immediates()
        const counting = engine.execute(COUNT_POLLS_CODE[language])
        equal(immediates(), before + 1)
        await counting
        ok((await engine.get<number[]>('polls')).length > 0)
      })

      it('fails to start if setup throws', async () => {
        await rejects(start({ language, setup: [setup, -1] }), { name: 'TaskError', message: 'no model' })
      })

      it('lets an engine exit normally on close, even while a task runs', async () => {
        const [path, lines] = [join(folder(), 'rows'), [] as string[]]
        const engines = await start({ language, output: ({ text }) => lines.push(text) })
        const engine = engines.at(0) as Engine
        await engine.execute(WRITE_FILE_CODE[language], { path })
        const endless =
          language === 'node'
            ? 'task().report(1); for (;;);'
            : 'import czmq_engine\nczmq_engine.task().report(1)\nwhile True: pass'
        let running: Promise<void> = Promise.resolve()
        await new Promise((report) => {
          running = rejects(engine.with({ report }).execute(endless), /closed before the task finished/)
        })
        using _kills = rescheduleTimers(KILL_DELAY_MS)
        await engines.close()
        deepEqual([readFileSync(path, 'utf8'), lines], ['row', ['bye']])
        await running
      })
    })

  const program = (code: string) =>
    promisify(execFile)(
      process.execPath,
      ['--input-type=module', `--eval=import { Engines, python } from '@czmq/engine'\n${code}`],
      {
        cwd: import.meta.dirname,
        env: { ...process.env, PYTHONUNBUFFERED: '' },
        maxBuffer: 100e6,
      },
    )

  it('waits for engines to exit if the program ends without closing them', async () => {
    const starts = [
      "start({ language: 'node', count: 1 })",
      "start({ language: 'python', count: 1 })",
      `ssh(['n1'], ${JSON.stringify({ language: 'python', count: 1, ssh: ssh() })})`,
    ]
    const paths = starts.map((_, index) => join(folder(), String(index)))
    const steps = starts.map(
      (start, index) =>
        `await (await Engines.${start}).at(0).execute(${JSON.stringify(WRITE_FILE_CODE[index ? 'python' : 'node'])}, { path: '${paths[index]}' })`,
    )
    const { stdout } = await program(steps.join('\n'))
    deepEqual(
      paths.map((path) => readFileSync(path, 'utf8')),
      ['row', 'row', 'row'],
    )
    equal(stdout.match(/\| bye\n/g)?.length, 3, stdout)
  })

  it("blocks an engine that prints while the program's stdout is backed up", async () => {
    const { stdout, stderr } = await program(`
      const engines = await Engines.start({ language: 'python', count: 1 })
      const echo = (await import('node:net')).createServer().listen(0, '127.0.0.1').unref()
      await new Promise((resolve) => echo.on('listening', resolve))
      const blocked = new Promise((resolve) => echo.on('connection', (peer) => peer.pipe(peer).on('close', resolve)))
      process.stdout.cork()
      const printing = engines.at(0).execute(${JSON.stringify(PRINT_CODE)}, { port: echo.address().port })
      await Promise.race([printing, blocked])
      console.error(process.stdout.writableLength)
      process.stdout.uncork()
      await printing`)
    ok(Number(stderr) < 5e6, stderr)
    equal(stdout.split('\n').length, 2001)
  })

  it('flushes a replaced sys.stdout before sending the result', async () => {
    const lines: string[] = []
    const engines = await local({ language: 'python', output: ({ text }) => lines.push(text) })
    const code =
      'import io, sys\nsys.stdout = io.TextIOWrapper(sys.stdout.detach(), "utf-8")\nprint("wrapped")'
    for (const _ of [1, 2]) await engines.at(0)?.execute(code)
    deepEqual(lines, ['wrapped', 'wrapped'])
  })

  it("fails a map if setup keeps failing in the engine's replacement processes", async () => {
    const once = python<UntypedFunction>('lambda path: open(path, "x").close()')
    const engines = await local({ language: 'python', setup: [once, join(folder(), 'once')], maxTasks: 1 })
    await rejects(
      engines.map(python<UntypedFunction>('str'), [1, 2]).toArray(),
      /The setup of python-\d+ failed: .*File exists/,
    )
  })

  it('warns of an engine whose setup fails after restart(), and uses the other engines until it returns', async () => {
    const path = join(folder(), 'broken')
    const engines = await local({ count: 2, setup: [failIfExists, path] })
    writeFileSync(path, '')
    const warning = nextWarning(/until a later attempt succeeds/)
    const dropped = engines.at(0) as Engine
    await rejects(dropped.restart(), /no model/)
    match(await warning, /^The setup of node-\d+ failed: no model/)
    deepEqual(await engines.map((n: number) => n, [1, 2]).toArray(), [1, 2])

    equal(engines.length, 1)
    rmSync(path)
    await until(() => engines.length === 2)
    deepEqual(await Promise.all([...engines].map((engine) => engine.run(() => factor))), [7, 7])
  })

  it('warns if setup fails on a new host, and uses the host once setup succeeds', async () => {
    const [path, { address }] = [join(folder(), 'broken'), await nameserver()]
    await host({ nameserver: address })
    const engines = await find({ nameserver: address, setup: [failIfExists, path] })
    writeFileSync(path, '')
    const warning = nextWarning(/is not used/)
    await host({ nameserver: address })
    match(await warning, /because setup failed there: .*no model/)
    deepEqual([engines.length, await engines.run(() => factor)], [1, 7])
    rmSync(path)
    await until(() => engines.length === 2)
    deepEqual(await Promise.all([...engines].map((engine) => engine.run(() => factor))), [7, 7])
  })

  it('fails the whole batch if an item kills its engine, or only that item if retries is set', async () => {
    const engines = await local({})
    const exit = (n: number) => (n === 5000 ? process.exit(3) : n)
    const failures = async (retries: number) =>
      (await collect(engines.map(exit, range(6000), { retries }).settled())).filter(
        (result) => result.status === 'rejected',
      )
    const shared = await failures(0)
    for (const { reason } of shared) equal(/With retries: 1/.test(String(reason)), shared.length > 1)
    deepEqual(
      (await failures(1)).map(({ index }) => index),
      [5000],
    )
  })

  it('excludes module loading from the timeout, and lets a running import finish', async () => {
    writeFileSync(
      join(folder(), 'slow.mjs'),
      'await new Promise((resolve) => setTimeout(resolve, 1500))\nexport const f = () => 1',
    )
    for (const name of ['slow', 'inner'])
      writeFileSync(join(folder(), `${name}.py`), 'import time\ntime.sleep(2)\ndef f(_): return 1')
    const outcomes = async (language: 'node' | 'python', task: UntypedFunction, timeout: number) => {
      const engines = await local({ language, cwd: folder() })
      return (await collect(engines.map(task, [1, 2], { timeout }).settled())).map(
        ({ status }) => status === 'fulfilled',
      )
    }
    const found = await Promise.all([
      outcomes('node', module<{ f: UntypedFunction }>('./slow.mjs').f, 1400),
      outcomes('python', module<{ f: UntypedFunction }>('slow').f, 1900),
      outcomes('python', python('lambda n: __import__("inner").f(n)'), 500),
    ])
    deepEqual(found, [
      [true, true],
      [true, true],
      [false, true],
    ])
  })

  it('rejects invalid maxTasks, maxMemory and setup options', async () => {
    await rejects(local({ maxTasks: 0 }), /maxTasks must be a whole number/)
    await rejects(local({ maxMemory: '1 GB' as never }), /maxMemory must be a number of bytes/)
    await rejects(local({ setup: 'import x' as never }), /setup must be a task/)
    await rejects(local({ setup: python('print') }), /setup is a task for the language 'python'/)
    await rejects(
      find({ nameserver: 'ipc://none', session: 's', maxTasks: 1 }),
      /session cannot have maxTasks/,
    )
  })

  it('over ssh, ignores OMP_NUM_THREADS when counting cores, and expands ~', async () => {
    const options = {
      language: 'python',
      cwd: '~',
      ssh: ssh(`export OMP_NUM_THREADS=1 HOME=${folder()}; `),
    } as const
    const engines = also(await Engines.ssh(['n1'], options))
    equal(engines.length, availableParallelism())
    equal(String(await engines.run(module<{ getcwd: UntypedFunction }>('os').getcwd)), realpathSync(folder()))
  })

  it('over ssh, limits concurrent logins to eight, and retries dropped connections', async () => {
    const log = join(folder(), 'log')
    const login = `echo + >> ${log}; sleep 0.2; echo - >> ${log}; mkdir ${log}.first 2> /dev/null && echo kex_exchange_identification >&2 || echo refused >&2; exit 255; `
    await rejects(
      Engines.ssh(
        range(12).map((n) => `n${n}`),
        { ssh: ssh(login) },
      ),
      (error: Error) => !error.message.includes('kex_'),
    )
    let active = 0
    const levels = readFileSync(log, 'utf8')
      .split(/\s/, 99)
      .filter(Boolean)
      .map((sign) => (sign === '+' ? ++active : --active))
    deepEqual([levels.length, Math.max(...levels) <= 8], [26, true])
  })
})
