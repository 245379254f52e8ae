import assert from 'node:assert/strict'
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { Certificate } from '../../src/index.ts'
import { itWith } from '../helpers/describe-with.ts'
import { describePatched } from '../helpers/patched.ts'
import { freePort } from '../helpers/port.ts'
import { exampleFile } from './pipeline-process.ts'
import { endPrograms, newFolder, type Program, start } from './program.ts'

const PYTHON = '/usr/bin/python3'
const hasPyzmq = spawnSync(PYTHON, ['-c', 'import zmq']).status === 0
const hasHeaders = spawnSync('cc', ['-M', exampleFile('tasks/worker.c')]).status === 0

const createLines = (count: number): string[] => Array.from({ length: count }, (_, n) => `${n} é"%s\0`)
const digestOf = (line: string): string => hash('sha256', line)

describePatched('the example tasks', () => {
  let keys: string
  let address: string
  let dispatcher: Program

  beforeEach(async () => {
    keys = newFolder()
    address = `tcp://127.0.0.1:${await freePort('tcp')}`
    const worker = Certificate.generate()
    mkdirSync(join(keys, 'allowed'))
    await Certificate.generate().save(join(keys, 'dispatcher'))
    await worker.save(join(keys, 'worker'))
    await worker.toPublic().save(join(keys, 'allowed/worker'))
    dispatcher = start('tasks/dispatcher', keys, address)
  })
  afterEach(endPrograms)

  it('prints each digest once and in order, although a worker is killed and another leaves', async () => {
    const lines = createLines(9000)
    for (const [part, signal] of (['SIGKILL', 'SIGTERM'] as const).entries()) {
      const worker = start('tasks/worker', keys, address)
      dispatcher.say(lines.slice(3000 * part, 3000 * (part + 1)).join('\n'))
      await dispatcher.printed(3000 * part + 500)
      await (signal === 'SIGKILL' ? worker.kill() : worker.end())
    }

    dispatcher.say(lines.slice(6000).join('\n'))
    dispatcher.finish()
    await Promise.all([start('tasks/worker', keys, address).endsWith(0), dispatcher.endsWith(0)])
    assert.deepEqual(dispatcher.lines, lines.map(digestOf))
  })

  async function assertServes(command: string, ...args: string[]): Promise<void> {
    const lines = ['', ...createLines(200)]
    using worker = spawn(command, [...args, keys, address], { stdio: ['ignore', 'ignore', 'inherit'] })
    const exit = once(worker, 'exit')
    dispatcher.say(lines.join('\n'))
    dispatcher.finish()
    await dispatcher.endsWith(0)
    assert.deepEqual([dispatcher.lines, await exit], [lines.map(digestOf), [0, null]])
  }

  itWith('python3-zmq', hasPyzmq)('works with the worker in Python', () =>
    assertServes(PYTHON, exampleFile('tasks/worker.py')),
  )

  itWith('compiler with the headers of CZMQ, Jansson and libsodium', hasHeaders)(
    'works with the worker in C',
    () => {
      const program = join(keys, 'c-worker')
      const libraries = ['-lczmq', '-ljansson', '-lsodium']
      execFileSync('cc', ['-Wall', '-Werror', exampleFile('tasks/worker.c'), '-o', program, ...libraries])
      return assertServes(program)
    },
  )
})
