import { deepEqual, equal } from 'node:assert/strict'
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { until } from '../../../../test/helpers/until.ts'
import { TYPESCRIPT } from '../hosts/machines.ts'
import { HAS_PYTHON } from '../started.ts'

const PROGRAM = fileURLToPath(new URL('../programs/leaving.ts', import.meta.url))

const LANGUAGES = HAS_PYTHON ? ['node', 'python'] : ['node']

interface Leaving {
  program: ChildProcess
  /** The pids of the engines and their subprocesses. */
  pids: number[]
  lines: AsyncIterator<string>
}

describeWith('ps', spawnSync('ps').status === 0, 'a program with engines', () => {
  const folder = freshFolder()

  async function leaving(how: string, languages = LANGUAGES): Promise<Leaving> {
    const program = spawn(process.execPath, [...TYPESCRIPT, PROGRAM, how, ...languages], {
      stdio: ['ignore', 'pipe', how === 'throw' ? 'ignore' : 'inherit'],
      detached: true,
      env: { ...process.env, TMPDIR: folder() },
    })
    const lines = createInterface(program.stdout)[Symbol.asyncIterator]()
    return { program, lines, pids: JSON.parse((await lines.next()).value) }
  }

  it('leaves no processes or files behind when it is killed', async () => {
    const { program, pids } = await leaving('loop')
    deepEqual(running(pids), pids)
    program.kill('SIGKILL')
    await nothingIsLeft(pids, folder())
  })

  for (const [how, code] of [
    ['exit', 3],
    ['throw', 1],
  ] as const)
    it(`leaves no processes or files behind when it ends by ${how}`, async () => {
      const { program, pids } = await leaving(how, LANGUAGES.slice(-1))
      deepEqual(await once(program, 'exit'), [code, null])
      await nothingIsLeft(pids, folder())
    })

  it('exits by itself when its engines are idle', async () => {
    const { program, pids } = await leaving('forget')
    deepEqual(await once(program, 'exit'), [0, null])
    await nothingIsLeft(pids, folder())
  })

  it('keeps its tasks running if it handles Ctrl-C', async () => {
    const { program, pids, lines } = await leaving('interrupt')
    process.kill(-(program.pid ?? 0), 'SIGINT')
    equal((await lines.next()).value, 'interrupted')
    deepEqual(
      JSON.parse((await lines.next()).value),
      LANGUAGES.map(() => 1000),
    )
    deepEqual(await once(program, 'exit'), [0, null])
    await nothingIsLeft(pids, folder())
  })
})

/** Returns the pids that are still running. Zombies are listed by ps too, and are ignored. */
function running(pids: readonly number[]): number[] {
  const { stdout } = spawnSync('ps', ['-o', 'pid=,stat=', '-p', pids.join()], { encoding: 'utf8' })
  const found = stdout.split('\n').map((line) => line.trim().split(/\s+/))
  return pids.filter((pid) =>
    found.some(([number, state = 'Z']) => Number(number) === pid && !/^Z/.test(state)),
  )
}

async function nothingIsLeft(pids: readonly number[], folder: string): Promise<void> {
  const left = () => [
    ...running(pids),
    ...readdirSync(folder).filter((name) => name.startsWith('czmq-engine')),
  ]
  await until(() => left().length === 0, { timeout: 20_000 }).catch(() => deepEqual(left(), []))
}
