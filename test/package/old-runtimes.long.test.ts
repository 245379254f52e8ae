// The runtime only claims to be old, so these tests do not show that an old Node can parse the bundles.
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { Engines } from '@czmq/engine'
import { itOnUnix } from '../helpers/unix.ts'

const ROOT = join(import.meta.dirname, '../..')
const PACKAGES = ['czmq', '@czmq/remote', '@czmq/engine', '@czmq/device']
const COMMANDS = [
  'dist/cli.js',
  ...['remote', 'engine', 'device'].map((name) => `packages/${name}/dist/cli/main.js`),
]
const REFUSAL = /czmq needs Node\.js 26 or later, but this is Node\.js 24\.9\.0/

/** Returns the flag with which Node reports these versions, after it has run `code`. */
function pretend(versions: Record<string, string>, code = ''): string {
  const source = Object.entries(versions).map(
    ([name, value]) => `Object.defineProperty(process.versions, "${name}", { value: "${value}" });`,
  )
  return `--import=data:text/javascript,${encodeURIComponent(source.join('') + code)}`
}

function runNode(...args: string[]): { status: number | null; stderr: string } {
  return spawnSync(process.execPath, args, { cwd: ROOT, encoding: 'utf8' })
}

function assertRefused(args: string[], message: RegExp): void {
  const { status, stderr } = runNode(...args)
  assert.match(stderr, message)
  assert.equal(status, 1)
}

describe('an older Node.js', () => {
  const old = pretend({ node: '24.9.0' })

  for (const name of PACKAGES)
    it(`is refused by ${name}, with import and with require`, () => {
      for (const load of ['import', 'require']) assertRefused([old, '-e', `${load}('${name}')`], REFUSAL)
    })

  for (const command of COMMANDS)
    it(`is refused by ${command}`, () => assertRefused([old, command, '--help'], REFUSAL))

  it('is refused as an engine', () =>
    assert.rejects(Engines.start({ count: 1, env: { NODE_OPTIONS: old } }), REFUSAL))

  itOnUnix('is refused as an ssh host', () => {
    const script = `exec '${process.execPath}' '${old}' '${ROOT}/packages/engine/dist/cli/main.js' --stdio`
    const ssh = { command: '/bin/sh', args: ['-c', script] }
    return assert.rejects(Engines.ssh(['n1'], { count: 1, ssh }), REFUSAL)
  })
})

describe('another runtime', () => {
  const load = ['-e', "import('@czmq/device')"]

  it('is accepted for its features, even if it reports an older Node.js', () =>
    assert.equal(runNode(pretend({ node: '24.9.0', electron: '41.1.0' }), ...load).status, 0))

  for (const name of ['Electron', 'Bun', 'Deno'])
    it(`is refused by name without them: ${name}`, () => {
      const old = pretend({ [name.toLowerCase()]: '1.0.0' }, 'delete Map.prototype.getOrInsert')
      assertRefused([old, ...load], new RegExp(`czmq needs a newer ${name}, but this is ${name} 1\\.0\\.0`))
    })
})
