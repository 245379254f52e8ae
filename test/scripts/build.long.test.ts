import assert from 'node:assert/strict'
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { listNativeFiles, ownLibraryFile } from '../../scripts/compile/native.mjs'
import { cacheFolder } from '../../scripts/prebuild/folders.mjs'
import { runInParallel } from '../../scripts/prebuild/job.mjs'
import { targetOf } from '../../scripts/prebuild/targets.mjs'
import { describeFailure, thisMachine } from '../../scripts/setup/machine.mjs'
import { runCode } from '../helpers/child.ts'
import { describeWith } from '../helpers/describe-with.ts'
import { freshFolder, temporaryFolder } from '../helpers/folder.ts'
import { itOnLinux } from '../helpers/linux.ts'

const machine = thisMachine()
const BUILD_INPUTS = ['LICENSE', 'packages/native', 'scripts/prebuild', 'scripts/setup', 'scripts/compile']

/** Runs a script in a process group of its own, and calls `onOutput` whenever its stderr has grown. */
async function runScript(
  args: string[],
  env: NodeJS.ProcessEnv,
  onOutput?: (stderr: string, child: ChildProcessWithoutNullStreams) => void,
): Promise<{ code: number | null; stderr: string }> {
  const child = spawn(process.execPath, args, { env: { ...process.env, ...env }, detached: true })
  let stderr = ''
  child.stderr.on('data', (chunk) => {
    stderr += chunk
    onOutput?.(stderr, child)
  })
  const [code] = await once(child, 'close')
  return { code, stderr }
}

function killAt(pattern: RegExp) {
  let isKilled = false
  return (stderr: string, child: ChildProcessWithoutNullStreams): void => {
    if (!isKilled && pattern.test(stderr)) isKilled = process.kill(-Number(child.pid), 'SIGKILL')
  }
}

describeWith(
  "czmq's own library",
  existsSync(ownLibraryFile(machine)),
  'the build of the library',
  function () {
    this.timeout(600_000)
    const folder = freshFolder()
    const listBuilds = () => readdirSync(join(folder(), 'czmq/prebuilt'))
    const libraryOf = (project: string) => ownLibraryFile({ ...machine, project })

    /** Makes a cache that has the user's sources and objects, so that a build compiles only the addon. */
    function shareObjects(cacheHome: string): void {
      mkdirSync(join(cacheHome, 'czmq'))
      for (const name of ['sources', 'libraries'] as const) {
        mkdirSync(cacheFolder(machine, name), { recursive: true })
        symlinkSync(cacheFolder(machine, name), join(cacheHome, 'czmq', name))
      }
    }

    // Setup may have copied a finished binary, whose objects have left the cache. Two clones would both compile them
    before(async function () {
      this.timeout(20 * 60_000)
      const cacheHome = temporaryFolder()
      shareObjects(cacheHome)
      const script = join(createClone('clone', cacheHome), 'scripts/prebuild/local.mjs')
      const { stderr } = await runScript(
        [script],
        { XDG_CACHE_HOME: cacheHome },
        killAt(/Compiling the addon/),
      )
      assert.match(stderr, /Compiling/)
    })
    beforeEach(() => shareObjects(folder()))

    function createClone(name: string, parent = folder()): string {
      const clone = join(parent, name)
      for (const path of [...BUILD_INPUTS, ...listNativeFiles(machine)])
        cpSync(join(machine.project, path), join(clone, path), { recursive: true })
      return clone
    }

    const build = (clone: string, onOutput?: Parameters<typeof runScript>[2]) =>
      runScript([join(clone, 'scripts/prebuild/local.mjs')], { XDG_CACHE_HOME: folder() }, onOutput)

    it('recovers from an interruption, while another clone fills the same cache, and a third compiles nothing', async () => {
      const clones = [createClone('first'), createClone("second's clone")] as const
      assert.equal((await build(clones[0], killAt(/Compiling/))).code, null)
      assert.deepEqual([existsSync(libraryOf(clones[0])), listBuilds()], [false, []])

      for (const { code, stderr } of await Promise.all(clones.map((each) => build(each))))
        assert.equal(code, 0, stderr)
      assert.equal(listBuilds().length, 1)

      const third = createClone('third')
      assert.match((await build(third)).stderr, /^Copied from [^\n]+\n$/)
      for (const clone of [...clones, third]) {
        const program = "import { library } from '$src/index.ts'\nconsole.log(library.patched)"
        const { stdout, stderr } = await runCode(program, { env: { CZMQ_LIBRARY: libraryOf(clone) } })
        assert.equal(stdout, 'true\n', stderr)
        assert.match(readFileSync(join(libraryOf(clone), '../LICENSES/patches.txt'), 'utf8'), /patch -p1/)
      }
    })

    it("says what to do before a compiler's error", async () => {
      const clone = createClone('clone')
      writeFileSync(join(clone, 'native/a.c'), 'int broken = ;')
      const { code, stderr } = await build(clone)
      const [advice, alternative, , error] = stderr.slice(stderr.indexOf('setup: ')).split('\n')
      assert.match(
        String(advice),
        /^setup: \S+ failed on native\/a\.c\. Try again with a current GCC or clang/,
      )
      assert.match(String(alternative), /CZMQ_LIBRARY=system/)
      assert.match(String(error), /^native\/a\.c:1:.* error: /)
      assert.deepEqual([code, listBuilds(), readdirSync(join(clone, 'build/prebuild'))], [1, [], []])
    })

    it('caches nothing if a source changes meanwhile', async () => {
      const clone = createClone('clone')
      const { stderr } = await build(clone, () => appendFileSync(join(clone, 'native/module.c'), '\n'))
      assert.match(stderr, /^setup: the sources changed during the build\. Try again\.$/m)
      assert.deepEqual(listBuilds(), [])
    })
  },
)

describe('the compiler commands of a build', function () {
  this.timeout(120_000)
  const folder = freshFolder()

  function failureOf(script: string): string {
    const job = { machine, target: targetOf('linux-x64'), folder: folder(), date: '2026-01-01' }
    try {
      runInParallel(job, [['sh', '-c', script, 'a.c']])
    } catch (error) {
      return describeFailure(error)
    }
    assert.fail('the command has succeeded')
  }

  itOnLinux('report a full disk, and do not blame the compiler', () => {
    const message = failureOf('cat commands.json > /dev/full')
    assert.match(message, /^the disk is full\. Free some space .*\n\ncat: .*No space left on device$/)
  })

  it('report a lack of memory', () => {
    assert.match(
      failureOf('kill -9 $$'),
      /^sh failed on a\.c, probably for lack of memory\. Try again with 1 GB/,
    )
  })

  it('show their progress', async () => {
    const commands = join(folder(), 'commands.json')
    writeFileSync(commands, JSON.stringify([['true'], ['cat']]))
    const { stderr } = await runScript(['scripts/prebuild/parallel.mjs', commands], {}, killAt(/1 of 2.*\n/))
    assert.match(stderr, /^ {2}1 of 2 files after \d+ s$/m)
  })
})

describe('the build cache', () => {
  const folder = freshFolder()

  it('gives a whole entry or none to processes that save, restore and remove it at the same time', async () => {
    mkdirSync(join(folder(), 'built'))
    for (const name of 'abcdefgh') writeFileSync(join(folder(), 'built', name), name)
    const program = `import assert from 'node:assert/strict'
      import { readdirSync } from 'node:fs'
      import { removeFolderAtomically, withPartialFolder } from './scripts/prebuild/folders.mjs'
      import { restoreEntry, saveEntry } from './scripts/prebuild/store.mjs'
      const { FOLDER } = process.env
      const entry = FOLDER + '/cache/entry'
      for (let round = 0; round < 100; round++) {
        saveEntry({ say: console.error }, FOLDER + '/built', entry)
        withPartialFolder(FOLDER, (copy) => {
          const isRestored = restoreEntry(entry, copy)
          assert.equal(readdirSync(copy).length, isRestored ? 8 : 0)
        })
        if (round % 2 === 0) removeFolderAtomically(entry)
      }`
    const runs = [1, 2, 3].map(() => runScript(['--input-type=module', '-e', program], { FOLDER: folder() }))
    for (const outcome of await Promise.all(runs)) assert.deepEqual(outcome, { code: 0, stderr: '' })
  })
})
