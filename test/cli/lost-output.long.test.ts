import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { freshFolder } from '../helpers/folder.ts'
import { itOnLinux } from '../helpers/linux.ts'

const ROOT = join(import.meta.dirname, '../..')
/** The built commands. Each is a shell function in the scripts below. */
const COMMANDS = {
  czmq: 'dist/cli.js',
  'czmq-remote': 'packages/remote/dist/cli/main.js',
  'czmq-engine': 'packages/engine/dist/cli/main.js',
  'czmq-device': 'packages/device/dist/cli/main.js',
}

describe('a command whose output is lost', function () {
  this.timeout(120_000)
  const folder = freshFolder()

  /** Runs a script in bash, and resolves to its stdout and stderr combined. */
  const runShell = async (script: string): Promise<string> => {
    const functions = Object.entries(COMMANDS).map(
      ([name, file]) => `${name}() { "${process.execPath}" "${join(ROOT, file)}" "$@"; }`,
    )
    const text = [...functions, 'exec 2>&1', script].join('\n')
    return (await promisify(execFile)('bash', ['-c', text], { cwd: folder(), timeout: 100_000 })).stdout
  }

  for (const name of Object.keys(COMMANDS)) {
    itOnLinux(`fails on a full disk: ${name}`, async () =>
      assert.match(await runShell(`${name} --help >/dev/full; echo $?`), /^czmq.*ENOSPC.*\n1\n$/),
    )

    it(`fails if its file takes only a part of the last write: ${name}`, async () => {
      const script = `printf '%1022s' '' >out; ulimit -f 1; ${name} --version >>out; echo $?`
      assert.match(await runShell(script), /^czmq.*EFBIG.*\n1\n$/)
    })

    it(`does not fail if it only reads, and its reader has gone: ${name}`, async () =>
      assert.equal(await runShell(`exec 3> >(:); wait $!; ${name} --help >&3; echo $?`), '0\n'))
  }

  for (const [type, flags] of [
    ['req', ''],
    ['dealer', '--rate 20'],
  ])
    it(`fails if its reader has gone while input is left: czmq ${type}`, async () => {
      const server = `exec "${process.execPath}" "${join(ROOT, COMMANDS.czmq)}" rep @ipc://socket --echo`
      const result = await runShell(
        `exec 3> >(:); wait $!; (${server} >/dev/null 2>&1) & server=$!
        yes $'\\tx' 2>/dev/null | czmq ${type} ipc://socket ${flags} --separator $'\\t' >&3; echo $?; kill $server`,
      )
      assert.match(result, /the rest of the input was not sent\n1\n$/)
    })
})
