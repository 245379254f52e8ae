import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { matchesExpected } from '../docs/blocks.ts'
import { itWith } from '../helpers/describe-with.ts'
import { describeNetwork } from '../zbeacon/network.ts'

const ROOT = join(import.meta.dirname, '../..')
const EXAMPLES = join(ROOT, 'examples')
/** Matches a block of commands, optional typed input, and a block with some of the output lines. */
const SESSION_PATTERN = /^```sh\n(.*?)^```\n+(?:Type `(.*?)`:\n+)?```text\n(.*?)^```$/ms

/** The programs that only some examples need, each with a command that fails without them. */
const NEEDS: Record<string, [name: string, check: string]> = {
  'jupyter/README.md': ['python3-ipykernel', 'python3 -c "import ipykernel"'],
  'tasks/README.md': [
    'python3-zmq, or no compiler with the headers of CZMQ, Jansson and libsodium',
    'python3 -c "import zmq" && cc -M examples/tasks/worker.c',
  ],
}

/** The commands of `deploy` are in the guide, and have their own test. */
const folders = readdirSync(EXAMPLES, { withFileTypes: true }).filter(
  (each) => each.isDirectory() && each.name !== 'deploy',
)
const sessions = folders
  .map(({ name }) => `${name}/README.md`)
  .flatMap((page) => {
    const [, commands, typed = '', lines] =
      SESSION_PATTERN.exec(readFileSync(join(EXAMPLES, page), 'utf8')) ?? []
    return commands && lines ? [{ page, commands, typed, lines: lines.trimEnd().split('\n') }] : []
  })

/**
 * Runs commands until they have printed these lines. They get their own network, in which their ports are
 * free.
 */
async function assertPrints(commands: string, typed: string, lines: string[]): Promise<void> {
  // The tests have built the package. The shell stays, so that its process group exists when it is killed
  const script = `ip link set lo up\n${commands.replace('npm run build\n', '')}wait\nexec sleep infinity >&-`
  // Node's pipes are sockets, so bash would read the user's .bashrc, as it does for ssh
  const shell = spawn('unshare', ['--net', 'bash', '--norc', '-c', script], { cwd: ROOT, detached: true })
  const ended = once(shell, 'close')
  shell.stdin.write(`${typed}\n`)
  let printed = ''
  let errors = ''
  shell.stderr.setEncoding('utf8').on('data', (text: string) => {
    errors += text
  })
  const missing = () =>
    lines.filter((line) => !printed.split('\n').some((each) => matchesExpected(each, line)))
  try {
    for await (const text of shell.stdout.setEncoding('utf8')) {
      printed += text
      if (missing().length === 0) return
    }
    assert.deepEqual(missing(), [], printed + errors)
  } finally {
    if (shell.pid !== undefined) process.kill(-shell.pid, 'SIGKILL')
    await ended
  }
}

describeNetwork('the commands in the example READMEs', function () {
  this.timeout(180_000)
  for (const { page, commands, typed, lines } of sessions) {
    const [need, check] = NEEDS[page] ?? ['shell', 'true']
    itWith(need, spawnSync('sh', ['-c', check], { cwd: ROOT }).status === 0)(
      `print the output shown in ${page}`,
      () => assertPrints(commands, typed, lines),
    )
  }

  it('are shown with their output for every example', () => assert.equal(sessions.length, folders.length))
})
