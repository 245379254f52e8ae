import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'

const SCRIPT = join(import.meta.dirname, '../../scripts/prebuild/main.mjs')

function run(...args: string[]): { status: number | null; stdout: string; stderr: string } {
  const { status, stdout, stderr } = spawnSync(process.execPath, [SCRIPT, ...args], { encoding: 'utf8' })
  return { status, stdout, stderr }
}

describe('npm run build:prebuilt', () => {
  it('prints its usage and the targets for --help', () => {
    const { stdout, ...end } = run('--help')
    assert.deepEqual(end, { status: 0, stderr: '' })
    assert.match(stdout, /^Usage: npm run build:prebuilt .*\nTargets: .*linux-x64.*win32-x64.*\n$/)
  })

  it('refuses an unknown option, or one without its value, in one line', () => {
    for (const option of ['--targets', '--target']) {
      const { stderr, ...end } = run(option)
      assert.deepEqual(end, { status: 1, stdout: '' })
      assert.match(stderr, new RegExp(`^build:prebuilt: .*'${option}.*\n$`))
    }
  })
})
