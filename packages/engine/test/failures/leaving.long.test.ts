import { deepEqual, equal } from 'node:assert/strict'
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { until } from '../../../../test/helpers/until.ts'
import { TYPESCRIPT_FLAGS } from '../hosts/machines.ts'
import { HAS_PYTHON } from '../started.ts'

const PROGRAM = fileURLToPath(new URL('../programs/leaving.ts', import.meta.url))

const LANGUAGES = HAS_PYTHON ? ['node', 'python'] : ['node']

interface StartedProgram {
  program: ChildProcess
  /** The pids of the engines and their subprocesses. */
  pids: number[]
  lines: AsyncIterator<string>
  exited: Promise<unknown[]>
}

const hasPs = spawnSync('ps', ['-o', 'pid=,stat=', '-p', String(process.pid)]).status === 0

describeWith('ps', hasPs, 'a program with engines', () => {
  const folder = freshFolder()

  async function startProgram(how: string, languages = LANGUAGES): Promise<StartedProgram> {
    const program = spawn(process.execPath, [...TYPESCRIPT_FLAGS, PROGRAM, how, ...languages], {
      stdio: ['ignore', 'pipe', how === 'throw' ? 'ignore' : 'inherit'],
      detached: true,
      env: { ...process.env, TMPDIR: folder() },
    })
    const lines = createInterface(program.stdout)[Symbol.asyncIterator]()
    return { program, lines, exited: once(program, 'exit'), pids: JSON.parse((await lines.next()).value) }
  }

  it('leaves no processes or files behind when it is killed', async () => {
    const { program, pids } = await startProgram('loop')
    deepEqual(filterRunning(pids), pids)
    program.kill('SIGKILL')
    await assertNothingLeft(pids, folder())
  })

  for (const [how, code] of [
    ['exit', 3],
    ['throw', 1],
  ] as const)
    it(`leaves no processes or files behind when it ends by ${how}`, async () => {
      const { exited, pids } = await startProgram(how, LANGUAGES.slice(-1))
      deepEqual(await exited, [code, null])
      await assertNothingLeft(pids, folder())
    })

  it('exits by itself when its engines are idle', async () => {
    const { exited, pids } = await startProgram('forget')
    deepEqual(await exited, [0, null])
    await assertNothingLeft(pids, folder())
  })

  it('keeps its tasks running if it handles Ctrl-C', async () => {
    const { program, exited, pids, lines } = await startProgram('interrupt')
    process.kill(-(program.pid ?? 0), 'SIGINT')
    equal((await lines.next()).value, 'interrupted')
    deepEqual(
      JSON.parse((await lines.next()).value),
      LANGUAGES.map(() => 1000),
    )
    deepEqual(await exited, [0, null])
    await assertNothingLeft(pids, folder())
  })
})

/** Returns the pids that are still running. Zombies are listed by ps too, and are ignored. */
function filterRunning(pids: readonly number[]): number[] {
  const { stdout } = spawnSync('ps', ['-o', 'pid=,stat=', '-p', pids.join()], { encoding: 'utf8' })
  const found = stdout.split('\n').map((line) => line.trim().split(/\s+/))
  return pids.filter((pid) =>
    found.some(([number, state = 'Z']) => Number(number) === pid && !/^Z/.test(state)),
  )
}

async function assertNothingLeft(pids: readonly number[], folder: string): Promise<void> {
  const left = () => [
    ...filterRunning(pids),
    ...readdirSync(folder).filter((name) => name.startsWith('czmq-engine')),
  ]
  await until(() => left().length === 0).catch(() => deepEqual(left(), []))
}
