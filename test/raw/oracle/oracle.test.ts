import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { runChild } from '../../helpers/child.ts'
import { temporaryFolder } from '../../helpers/folder.ts'
import { describeWithC } from '../../helpers/tools.ts'
import { describeNetwork, enter, makeNetwork } from '../../zbeacon/network.ts'

/** Each program in `programs` exists in C and, line for line, in TypeScript. Both must print the same. */

const run = promisify(execFile)
const NAMES = readdirSync(join(import.meta.dirname, 'programs'))
  .filter((file) => file.endsWith('.c'))
  .map((file) => file.slice(0, -2))
/** `signals` leaves the interrupt flags set, so it is the last. */
const LOCAL_NAMES = [...NAMES.filter((name) => name !== 'beacon' && name !== 'signals'), 'signals']

/** Splits the output by program. */
function sectionsOf(output: string): Map<string, string> {
  const sections = [...output.matchAll(/^== (.+)\n((?:(?!== ).*\n)*)/gm)]
  return new Map(sections.map(([, name = '', text = '']) => [name, text]))
}

describeWithC('a C program and its JavaScript port', () => {
  let folder: string
  let assertSame: (name: string) => void

  /** Runs programs in both languages, and returns a function that compares the outputs of one. */
  async function runBoth(names: string[]): Promise<(name: string) => void> {
    const env = { ...process.env, ZSYS_LOGSTREAM: 'none' }
    const inC = await run(join(folder, 'programs'), names, {
      cwd: folder,
      env,
      timeout: 30_000,
      killSignal: 'SIGKILL',
    })
    const ported = await runChild('test/raw/oracle/main.ts', { args: names, cwd: folder, deadline: 30_000 })
    assert.deepEqual(
      { code: ported.code, stderr: ported.stderr },
      { code: 0, stderr: '' },
      ported.stdout + ported.stderr,
    )
    return (name) => {
      const expected = sectionsOf(inC.stdout).get(name)
      assert.ok(expected, `${name} prints nothing in C`)
      assert.equal(sectionsOf(ported.stdout).get(name), expected)
    }
  }

  before(async () => {
    folder = temporaryFolder()
    await run('cc', ['-o', join(folder, 'programs'), join(import.meta.dirname, 'main.c'), '-lczmq', '-lzmq'])
    assertSame = await runBoth(LOCAL_NAMES)
  })

  for (const name of LOCAL_NAMES) it(`produce identical output: ${name}`, () => assertSame(name))

  describeNetwork('in a network', () => {
    it('produce identical output: beacon', async () => {
      const network = makeNetwork(1)
      const leave = enter(network.hosts[0] ?? assert.fail())
      try {
        const assertSameBeacon = await runBoth(['beacon'])
        assertSameBeacon('beacon')
      } finally {
        leave()
        network.remove()
      }
    })
  })
})
