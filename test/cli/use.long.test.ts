import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { Command } from 'commander'
import { releaseSignals } from '../../src/cli/ending.ts'
import { classifyError } from '../../src/cli/problems.ts'
import { createProgram } from '../../src/cli/program.ts'
import { library, Pull } from '../../src/index.ts'
import { freshFolder } from '../helpers/folder.ts'
import { binFolder, czmq, killRunningCommands, runCommand } from './command.ts'

const ANY_ENDPOINT = '@tcp://127.0.0.1:*'
const PROXY_ARGS = ['proxy', ANY_ENDPOINT, ANY_ENDPOINT]
const COMMANDS =
  'info keygen send recv push pull pub sub req rep dealer router proxy monitor beacon bench'.split(' ')

/** Runs a script in a shell, and returns its output. */
async function runShell(script: string): Promise<string> {
  const env = { ...process.env, PATH: `${binFolder()}:${process.env.PATH}` }
  const { stdout } = await promisify(execFile)('bash', ['-c', script], { env, timeout: 100_000 })
  return stdout
}

/** Runs the command in this process, and returns its exit code and stderr. */
async function runInProcess(...args: string[]): Promise<{ code: number; stderr: string }> {
  let stderr = ''
  const quiet = (each: Command): void => {
    each.configureOutput({ writeErr: (text) => (stderr += text) })
    each.commands.forEach(quiet)
  }
  const czmq = createProgram()
  quiet(czmq)
  try {
    await czmq.parseAsync(args, { from: 'user' })
    return { code: 0, stderr }
  } catch (error) {
    const { code, message } = classifyError(error)
    return { code, stderr: message === null ? stderr : `${stderr}czmq: ${message}\n` }
  } finally {
    releaseSignals()
  }
}

describe('the czmq program', function () {
  this.timeout(180_000)
  const folder = freshFolder()
  afterEach(killRunningCommands)

  it('prints its version, and those of its libraries', async () => {
    assert.match((await runCommand('--version')).stdout, /^\d+\.\d+\.\d+\n$/)
    const { stdout, code } = await runCommand('info', '--json')
    const { libczmq, capabilities, library: file } = JSON.parse(stdout)
    assert.deepEqual([code, libczmq, file.path], [0, library.versions.czmq, library.path])
    assert.equal(capabilities.includes('curve'), library.capabilities.curve)
    assert.match((await runCommand('info')).stdout, new RegExp(`^libzmq +${library.versions.zmq}$`, 'm'))
  })

  it('has help with an example for every command', () => {
    const czmq = createProgram()
    assert.deepEqual(
      czmq.commands.map((each) => each.name()),
      COMMANDS,
    )
    for (const each of czmq.commands.flatMap((one) => [one, ...one.commands])) {
      let page = ''
      each.configureOutput({ writeOut: (text) => (page += text) }).outputHelp()
      assert.match(page, /^Usage: czmq [\s\S]*\nExamples?:\n {2}.*czmq .*#/, each.name())
    }
  })

  it('prints --help to stdout, and exits with 0', async () => {
    const { code, stdout, stderr } = await runCommand('push', '--help')
    assert.deepEqual([code, stderr], [0, ''])
    assert.match(stdout, /^Usage: czmq push \[options\] \[endpoints\.\.\.\]\n/)
  })

  const usage: [args: string[], says: RegExp][] = [
    [[], /Usage: czmq/],
    [['push'], /no endpoint was given/],
    [['push', '5555'], /Use an endpoint such as/],
    [['push', 'tcp://127.0.0.1:65536'], /^czmq: the address's port must be 0 to 65535\. Received 65536\n$/],
    [['push', 'tcp://127.0.0.1:1', '--server-key', `-V${'0'.repeat(39)}`], /a key has 40 characters/],
    [['push', 'tcp://127.0.0.1:1', '--certificate', 'x'], /--certificate needs --server-key .* or --allow/],
    [['pull', 'tcp://127.0.0.1:*', '--allow', '*'], /--allow needs --certificate/],
    [['rep', 'tcp://127.0.0.1:*', '--echo', '-m', 'x'], /--echo sends each request back/],
    [
      ['push', 'tcp://127.0.0.1:1', '-m', 'x', '-f', 'y'],
      /'-m, --message <text>' cannot be used with .*--file/,
    ],
    [['pull', 'tcp://127.0.0.1:*', '--json', '--hex'], /--json' cannot be used with .*--hex/],
    [['pull', 'tcp://127.0.0.1:*', '--raw', '--hex'], /--hex' cannot be used with .*--raw/],
    [['beacon', '-p', '9999', '--publish', 'x', '--interval', '0'], /^czmq: --interval must be an integer/],
    [['send', '--type', 'dealer', '--identity', '', 'tcp://127.0.0.1:1'], /^czmq: --identity must have 1/],
    [['send', '--identity', 'x', 'tcp://127.0.0.1:1'], /^czmq: --identity needs the socket type dealer/],
    [['recv', '--subscribe', 'x', 'tcp://127.0.0.1:1'], /^czmq: --subscribe needs the socket type sub/],
    [['monitor', 'tcp://127.0.0.1:1'], /required option '--type <type>' not specified/],
    [
      ['monitor', 'tcp://127.0.0.1:1', '--type', 'pull'],
      /a pull socket would consume messages .* --take to allow that/,
    ],
    [['proxy', 'tcp://127.0.0.1:*'], /missing required argument 'back-end'/],
    [
      [...PROXY_ARGS, '--certificate', 'x'],
      /--certificate needs an option that selects a socket: --front-allow/,
    ],
    [[...PROXY_ARGS, '--capture-allow', '*'], /--capture-allow and --capture-server-key need --capture/],
    [[...PROXY_ARGS, '--front-allow', '*'], /^czmq: --front-allow needs --certificate/],
  ]
  it('exits with 2 and an explanation on a usage error', async () => {
    for (const [args, says] of usage) {
      const { code, stderr } = await runInProcess(...args)
      assert.equal(code, 2, stderr)
      assert.match(stderr, says)
    }
    const { code, stdout, stderr } = await runCommand('pusch')
    assert.deepEqual([code, stdout], [2, ''])
    assert.match(stderr, /Did you mean push\?/)
  })

  it('exits with 1 and the cause on a failure', async () => {
    using taken = new Pull()
    const address = await taken.bind('tcp://127.0.0.1:*')
    const nobody = `ipc://${join(folder(), 'nobody')}`
    const failures: [args: string[], says: RegExp][] = [
      [['pull', address], /^czmq: .*127\.0\.0\.1.*\n$/],
      [
        ['push', nobody, '-m', 'x', '-t', '100ms'],
        /^czmq: timed out: no peer was connected; the message may be lost\n$/,
      ],
      [['pull', `${nobody}2`, '-t', '100ms'], /^czmq: timed out: no peer was connected\n$/],
      [['push', `${nobody}3`, '-f', join(folder(), 'absent')], /^czmq: ENOENT: .*absent'\n$/],
      [['keygen', join(folder(), 'no/where')], /^czmq: ENOENT/],
      [
        ['push', address, '--server-key', join(folder(), 'absent')],
        /^czmq: .* --server-key is neither .*absent'\n$/,
      ],
      [
        [...PROXY_ARGS, '--front-server-key', 'absent'],
        /^czmq: .* --front-server-key is neither .*'absent'\n$/,
      ],
    ]
    for (const [args, says] of failures) {
      const { code, stdout, stderr } = await runCommand(...args)
      assert.deepEqual([code, stdout], [1, ''], args.join(' '))
      assert.match(stderr, says)
    }
    const lines = await czmq('push', address, '--json').input('["fine"]\noops\n').ended()
    assert.deepEqual([lines.code, lines.stderr], [1, 'czmq: line 2: not JSON: oops\n'])
  })

  it('sends text and JSON lines saved with CRLF, a byte order mark or UTF-16', async () => {
    const text = 'one\r\nZürich\r\n'
    const json = '["one"]\r\n["Zürich"]\r\n'
    const saved = (each: string): (string | Buffer)[] => [
      each,
      `\ufeff${each}`,
      Buffer.from(`\ufeff${each}`, 'utf16le'),
    ]
    using pull = new Pull()
    const address = await pull.bind('tcp://127.0.0.1:*')
    for (const [input, ...options] of [
      ...saved(text).map((each) => [each]),
      ...saved(json).map((each) => [each, '--json']),
    ]) {
      const push = czmq('push', address, ...options.map(String))
      push.child.stdin.end(input)
      const received = [await pull.receive({ timeout: 60_000 }), await pull.receive({ timeout: 60_000 })]
      assert.deepEqual(received.map(String), ['one', 'Zürich'])
      assert.equal((await push.ended()).code, 0)
    }
  })

  it('exits on SIGINT and SIGTERM, so that a shell sees 130 and 143', async () => {
    const script = (signal: string) =>
      `czmq pull ${ANY_ENDPOINT} 2> ${folder()}/${signal} & until grep -q bound ${folder()}/${signal}; do :; done
      kill -${signal} $!; wait $!; echo $?`
    // A non-interactive shell makes its background jobs ignore SIGINT
    assert.equal(await runShell(script('TERM')), '143\n')
    const pull = czmq('pull', ANY_ENDPOINT)
    await pull.endpoint()
    pull.child.kill('SIGINT')
    assert.deepEqual(await pull.ended(), { code: null, signal: 'SIGINT', stdout: '', stderr: pull.stderr })
    assert.equal(
      await runShell(
        `set -m; timeout --preserve-status -s INT 3 czmq pull ${ANY_ENDPOINT} 2>/dev/null; echo $?`,
      ),
      '130\n',
    )
  })

  it('prints partial info and the cause if the library cannot be loaded', async () => {
    const [text, json] = (
      await runShell('export CZMQ_LIBRARY=/nope; for o in "" --json; do czmq info $o 2>&1; echo "$? |"; done')
    )
      .split('|\n')
      .map((each) => each.replace(/czmq: The CZMQ library[\s\S]*install the system's: .+\n(?=1 $)/, 'why\n'))
    assert.match(text ?? '', /^czmq +\d[\s\S]*^node +\d[\s\S]*^platform +\w+ \w+\nwhy\n1 $/m)
    assert.match(json ?? '', /^\{"czmq":.*"library":null\}\nwhy\n1 $/)
  })

  it('exits quietly if stdout is closed during --help, and keeps running if stderr is closed', async () => {
    const endpoint = `ipc://${join(folder(), 'socket')}`
    const result = await runShell(
      `exec 3> >(:); wait $!; czmq push --help 2>&1 >&3; echo "help $?"
      czmq pull ${endpoint} -v -n 1 2>&3 & czmq push ${endpoint} -m hello; wait $!; echo "pull $?"`,
    )
    assert.equal(result, 'help 0\nhello\npull 0\n')
  })

  it('exits quietly when the reader of stdout exits', async () => {
    const endpoint = `ipc://${join(folder(), 'socket')}`
    const result = await runShell(
      `set -o pipefail; yes | czmq push ${endpoint} & czmq pull ${endpoint} 2> ${folder()}/err | head -n 2; echo $?
      kill $!; cat ${folder()}/err`,
    )
    assert.equal(result, 'y\ny\n0\n')
  })

  it('can be interrupted while stdout is blocked', async () => {
    const push = czmq('pull', ANY_ENDPOINT)
    const address = await push.endpoint()
    push.child.stdout.removeAllListeners('data').pause()
    const sender = czmq('push', address, '--count', '100', '-m', 'x'.repeat(100_000))
    // Its stdout is full long before all messages have arrived
    await once(push.child.stdout, 'readable')
    const exited = once(push.child, 'exit')
    push.child.kill('SIGINT')
    assert.deepEqual(await exited, [null, 'SIGINT'])
    push.child.stdout.resume()
    sender.child.kill('SIGKILL')
  })
})
