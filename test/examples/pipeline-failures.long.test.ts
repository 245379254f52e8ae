import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { computeTotals, makeFolder, manyFiles, removeFolders } from './folders.ts'
import { type Outcome, readCell, runPipeline } from './pipeline-process.ts'

const PART_BYTES = 256 * 1024

function assertRefused(outcome: Outcome, message: RegExp): void {
  assert.match(outcome.stderr, message)
  assert.doesNotMatch(outcome.stderr, /\n {4}at /)
  assert.equal(outcome.stdout, '')
  assert.equal(outcome.code, 2)
}

describe('the command line of the pipeline example', () => {
  afterEach(removeFolders)

  it('refuses a folder that does not exist', async () => {
    assertRefused(
      await runPipeline(['/no/such/folder']),
      /^Cannot read the folder: ENOENT.*'\/no\/such\/folder'\n$/,
    )
  })

  it('refuses a file in place of a folder', async () => {
    const file = join(makeFolder({ file: '' }), 'file')
    assertRefused(await runPipeline([file]), /^Not a folder: .*file\n$/)
  })

  it('refuses a second folder', async () => {
    assertRefused(await runPipeline(['.', '..']), /^One folder only, please\n\nUsage: /)
  })

  it('refuses an unknown option', async () => {
    assertRefused(await runPipeline(['--worker', '2']), /^Unknown option '--worker'.*\n\nUsage: /s)
  })

  for (const number of ['0', '65', '1.5', 'x', '', ' 2', '1e1', '99999999999999999999']) {
    it(`refuses ${JSON.stringify(number)} as the value of --workers`, async () => {
      assertRefused(
        await runPipeline([`--workers=${number}`]),
        /^--workers must be a whole number from 1 to 64, not "/,
      )
    })
  }

  it('prints its usage with --help', async () => {
    const { stdout, code } = await runPipeline(['--help'])
    assert.match(stdout, /^Usage: npm start/)
    assert.equal(code, 0)
  })

  it('resolves the folder against the directory in which npm was called', async () => {
    const folder = makeFolder({ 'inner/file': 'x\n' })
    const env = { npm_lifecycle_event: 'start', INIT_CWD: folder }
    assert.equal(readCell(await runPipeline(['inner'], { env }), 'bytes'), '2')
  })
})

describe('the pipeline example, when a file cannot be read,', () => {
  afterEach(removeFolders)

  const others = manyFiles(20)

  async function run(fate: string, env: NodeJS.ProcessEnv = {}): Promise<Outcome> {
    const folder = makeFolder({ ...others, '#dir/bad': Buffer.alloc(2 * PART_BYTES, '\n') })
    return runPipeline([folder, '--workers', '2'], { sabotage: { file: 'bad', fate }, env })
  }

  function assertReported(outcome: Outcome, reason: string): void {
    assert.equal(outcome.stderr, `Cannot read #dir/bad: ${reason}\n`)
    const { digest, files } = computeTotals(others)
    assert.equal(readCell(outcome, 'files'), files)
    assert.equal(readCell(outcome, 'digest'), digest)
    assert.equal(outcome.code, 1)
  }

  it('reports a file without read permission, and hashes the others', async () => {
    assertReported(await run('forbid'), 'EACCES: permission denied')
  })

  it('reports a file that was deleted', async () => {
    assertReported(await run('vanish'), 'ENOENT: no such file or directory')
  })

  it('reports an I/O error in the middle of a file', async () => {
    assertReported(await run('break'), 'EIO: i/o error')
  })

  it('does not block on a file that was replaced by a FIFO', async () => {
    const FIFO = join(makeFolder(), 'fifo')
    execFileSync('mkfifo', [FIFO])
    assertReported(await run('fifo', { FIFO }), 'it is no longer a file')
  })

  it('reports a folder that cannot be read', async () => {
    const folder = makeFolder({ ...others, 'dir/locked/x': 'x', 'dir/locked/y': 'y' })
    const outcome = await runPipeline([folder], { sabotage: { file: 'locked', fate: 'forbid' } })
    assert.equal(outcome.stderr, 'Cannot read dir/locked: EACCES: permission denied\n')
    assert.equal(readCell(outcome, 'digest'), computeTotals(others).digest)
    assert.equal(outcome.code, 1)
  })

  it('escapes control characters in file names', async () => {
    const folder = makeFolder({ '\x1b[2J\nbad': 'x' })
    const { stderr } = await runPipeline([folder], { sabotage: { file: 'bad', fate: 'vanish' } })
    assert.equal(stderr, 'Cannot read %1B[2J%0Abad: ENOENT: no such file or directory\n')
  })
})

describe('the pipeline example, when a process fails,', () => {
  afterEach(removeFolders)

  const LOST = 'A worker has failed or was killed, so not all files were hashed\n'

  async function run(sabotage: Record<string, unknown>): Promise<Outcome> {
    return runPipeline([makeFolder(manyFiles(60)), '--workers=3'], { sabotage })
  }

  for (const [title, sabotage] of Object.entries({
    'a worker is killed': { processes: [2], at: 5, signal: 'SIGKILL' },
    'a worker is killed at its last file': { processes: [2], at: 20, signal: 'SIGKILL' },
    'all workers are killed': { processes: [1, 2, 3], at: 3, signal: 'SIGKILL' },
    'a worker fails to start': { processes: [1], at: 0 },
  }))
    it(`fails without a result if ${title}`, async () => {
      const outcome = await run(sabotage)
      assert.deepEqual([outcome.code, outcome.stderr, readCell(outcome, 'digest')], [1, LOST, undefined])
    })

  for (const signal of ['SIGINT', 'SIGTERM', 'SIGKILL'])
    it(`leaves no worker behind when the main program gets ${signal}`, async () => {
      const outcome = await run({ parentOf: 1, at: 5, signal })
      assert.deepEqual([outcome.signal, outcome.stderr, readCell(outcome, 'digest')], [signal, '', undefined])
    })
})
