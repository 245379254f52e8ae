import { deepEqual, equal, match } from 'node:assert/strict'
import { type ChildProcessWithoutNullStreams, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { until } from '../../../../test/helpers/until.ts'
import { hasProgram } from '../bed/programs.ts'
import { CONFIGURATION } from '../bed/router.ts'
import { type Cell, type DriverName, failureOf } from './cell.ts'
import { describeMatrix, untilExists } from './matrix.ts'

const DIST = join(import.meta.dirname, '../../dist')
const LINES = ['ntp server 192.0.2.1', 'ntp server 192.0.2.2'] as const

interface Run {
  readonly child: ChildProcessWithoutNullStreams
  readonly ended: Promise<{ code: number | null; err: string }>
  /** Sends a signal to the process group, as a terminal does. */
  signal(name: NodeJS.Signals): void
}

/** Starts Node.js. `setUp` is code for the shell that then replaces itself with Node.js. */
function startNode(cell: Cell, args: readonly string[], setUp = ':'): Run {
  const line = ['-c', `${setUp}; exec "$@"`, 'sh', process.execPath, ...args]
  const child = spawn('sh', line, { cwd: cell.near, detached: true, timeout: 100_000 })
  let err = ''
  child.stdout.resume()
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    err += text
  })
  const ended = once(child, 'close').then(([code]) => ({ code, err }))
  return { child, ended, signal: (name) => process.kill(-Number(child.pid), name) }
}

/** Writes an inventory and a file of configuration lines. Resolves to a function that starts czmq-device. */
async function prepare(
  cell: Cell,
  driver: DriverName,
  count = 1,
): Promise<(words: string[], setUp?: string) => Run> {
  const target = await cell.createTarget(driver)
  const hosts = Array.from({ length: count }, (_, at) => ({ ...target, name: `h${at}` }))
  writeFileSync(`${cell.far}/hosts.json`, JSON.stringify(hosts))
  writeFileSync(`${cell.far}/lines`, LINES.join('\n'))
  return (words, setUp) =>
    startNode(cell, [join(DIST, 'cli/main.js'), ...words, '-i', `${cell.far}/hosts.json`], setUp)
}

const ENDINGS: Record<string, [code: number, act: (run: Run, cell: Cell) => unknown]> = {
  'Ctrl-C': [130, (run) => run.signal('SIGINT')],
  SIGTERM: [143, (run) => run.signal('SIGTERM')],
  'a cut link': [1, (_, cell) => cell.link.cut()],
}

describeMatrix('czmq-device', (scenario) => {
  for (const [name, [code, act]] of Object.entries(ENDINGS)) {
    const assertEnded = async ({ ended }: Run) => {
      const result = await ended
      equal(result.code, code, result.err)
      // Check only for the device's name. The message varies, because a signal to the group may end ssh first
      match(result.err, /\bh0\b/)
    }

    scenario(`run names the device after ${name}`, ['openssh'], async (cell) => {
      const run = (await prepare(cell, 'linux'))(['run', `touch ${cell.far}/began; cat`])
      await untilExists(`${cell.far}/began`)
      act(run, cell)
      await assertEnded(run)
    })

    scenario(`download keeps the local file after ${name}`, ['openssh'], async (cell) => {
      writeFileSync(`${cell.far}/file`, Buffer.alloc(1 << 20))
      writeFileSync(`${cell.near}/file`, 'good')
      const run = (await prepare(cell, 'linux'))(['download', `${cell.far}/file`, 'file'])
      cell.link.stallAfter(300_000, () => act(run, cell))
      await assertEnded(run)
      deepEqual([readdirSync(cell.near), readFileSync(`${cell.near}/file`, 'utf8')], [['file'], 'good'])
    })

    if (hasProgram('git'))
      scenario(`backup keeps the file and the history after ${name}`, ['telnet'], async (cell) => {
        const start = await prepare(cell, 'cisco-ios')
        equal((await start(['backup', '.', '--git']).ended).code, 0)
        cell.router.configuration = `! changed\n${CONFIGURATION}`
        const run = start(['backup', '.', '--git'])
        cell.router.interrupt('show running-config', () => act(run, cell))
        await assertEnded(run)
        const history = execFileSync('sh', ['-c', 'git status --short; git rev-list --count HEAD'], {
          cwd: cell.near,
        })
        deepEqual([readFileSync(`${cell.near}/h0`, 'utf8'), String(history)], [`${CONFIGURATION}\n`, '1\n'])
      })
  }

  if (hasProgram('git'))
    scenario('backup commits again after Ctrl-C has interrupted git', ['telnet'], async (cell) => {
      const start = await prepare(cell, 'cisco-ios')
      const git = (...words: string[]) => String(execFileSync('git', words, { cwd: cell.near }))
      git('init', '--quiet')
      const hook = `${cell.near}/.git/hooks/pre-commit`
      writeFileSync(hook, `#!/bin/sh\nrm "$0"; exec sh -c 'echo >${cell.far}/began; exec sleep 100'\n`, {
        mode: 0o755,
      })
      const run = start(['backup', '.', '--git'])
      await untilExists(`${cell.far}/began`)
      run.signal('SIGINT')
      deepEqual([(await run.ended).code, (await start(['backup', '.', '--git']).ended).code], [130, 0])
      deepEqual([git('status', '--short'), git('rev-list', '--count', 'HEAD')], ['', '1\n'])
    })

  for (const [step, flag] of [
    ['configure terminal', '--save'],
    [LINES[0], '--save'],
    ['end', '--save'],
    ['show running-config', '--diff'],
  ] as const)
    scenario(`configure ${flag} sends nothing after Ctrl-C during "${step}"`, ['telnet'], async (cell) => {
      const run = (await prepare(cell, 'cisco-ios'))([
        'configure',
        `${cell.far}/lines`,
        flag,
        '--timeout',
        '1h',
      ])
      cell.router.interrupt(step, () => run.signal('SIGINT'))
      deepEqual(await run.ended, { code: 130, err: 'Interrupted while the command was running: h0\n' })
      await cell.drain()
      equal(cell.router.lines.at(-1), step)
    })

  for (const flags of [[], ['--json']])
    scenario(
      `${['run', ...flags].join(' ')} fails if its file takes only a part of the output`,
      ['telnet'],
      async (cell) => {
        const run = (await prepare(cell, 'linux'))(['run', 'seq 20000', ...flags], 'ulimit -f 16; exec >out')
        const { code, err } = await run.ended
        equal(code, 1)
        match(err, /the output is incomplete, because stdout failed: EFBIG/)
      },
    )

  scenario('backup keeps the old file if the new one cannot be written', ['telnet'], async (cell) => {
    writeFileSync(`${cell.near}/h0`, 'good')
    equal((await (await prepare(cell, 'cisco-ios'))(['backup', '.'], 'ulimit -f 4').ended).code, 1)
    deepEqual([readdirSync(cell.near), readFileSync(`${cell.near}/h0`, 'utf8')], [['h0'], 'good'])
  })

  for (const command of ['configure', 'run'])
    scenario(
      `${command} names the devices that it left out because its reader has gone`,
      ['telnet'],
      async (cell) => {
        const what = command === 'run' ? 'show mode' : `${cell.far}/lines`
        const run = (await prepare(cell, 'cisco-ios', 4))([command, what, '--json', '--limit', '1'])
        run.child.stdout.destroy()
        const { code, err } = await run.ended
        equal(code, 1)
        match(err, /^Not sent to: h1, h2, h3\n.*EPIPE/m)
      },
    )

  scenario('lets the reader of a command that only reads close the pipe', ['telnet'], async (cell) => {
    const start = await prepare(cell, 'cisco-ios', 2)
    const diff = ['configure', `${cell.far}/lines`, '--diff', '--json', '--limit', '1']
    for (const words of [['run', 'show mode'], ['poll', 'show mode', '--every', '10ms'], diff]) {
      const run = start(words)
      run.child.stdout.destroy()
      deepEqual(await run.ended, { code: 0, err: '' })
    }
  })

  for (const [signal, code] of [
    ['SIGINT', 0],
    ['SIGKILL', null],
  ] as const)
    scenario(`agent makes a running command fail after ${signal}`, ['telnet'], async (cell) => {
      const places = ['--nameserver', await cell.startNameserver(), '--address', `ipc://${cell.near}/a`]
      const run = (await prepare(cell, 'linux'))(['agent', ...places, '--grace', '1ms', '--lease', '10m'])
      const failure = failureOf(cell.createClient('h0')(`touch ${cell.far}/began; cat`), 'ConnectionLost')
      await untilExists(`${cell.far}/began`)
      run.child.kill(signal)
      deepEqual([(await failure).delivered, (await run.ended).code], ['unknown', code])
    })

  scenario(
    "leaves no partial download after Ctrl-C, and neither does a user's program",
    ['openssh', 'ssh2'],
    async (cell) => {
      writeFileSync(`${cell.far}/file`, Buffer.alloc(1 << 20))
      const program = `import { device } from '${pathToFileURL(join(DIST, 'index.js'))}'
      await device(${JSON.stringify(await cell.createTarget())}).download('${cell.far}/file', 'file')`
      const run = startNode(cell, ['--input-type=module', '--eval', program])
      let during: string[] = []
      cell.link.stallAfter(300_000, () => {
        during = readdirSync(cell.near)
        run.signal('SIGINT')
      })
      await run.ended
      match(during.join(), /\.part$/)
      await until(() => readdirSync(cell.near).length === 0)
    },
  )
})
