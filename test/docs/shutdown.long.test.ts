// Runs the shutdown that docs/guide/reliability.md recommends. The test is its worker.

import assert from 'node:assert/strict'
import type { ChildProcess } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { Certificate, curveClient, Pull, Push } from '../../src/index.ts'
import { type Outcome, runCode } from '../helpers/child.ts'
import { temporaryFolder } from '../helpers/folder.ts'
import { describeOnLinux } from '../helpers/linux.ts'
import { freePort } from '../helpers/port.ts'
import { filesOf } from './blocks.ts'

const PROGRAM = filesOf('reliability.md').get('ventilator.js') ?? ''
const [ventilator, worker] = [Certificate.generate(), Certificate.generate()]

async function createProject(): Promise<string> {
  const folder = temporaryFolder()
  mkdirSync(join(folder, 'keys/allowed'), { recursive: true })
  await ventilator.save(join(folder, 'keys/ventilator'))
  await worker.toPublic().save(join(folder, 'keys/allowed/worker'))
  return folder
}

async function connect(socket: Pull | Push): Promise<string> {
  const address = `tcp://127.0.0.1:${await freePort('tcp')}`
  curveClient(socket, { serverKey: ventilator.publicKey, certificate: worker })
  socket.connect(address)
  return address
}

/** Sends the signals from task 200 on, one for each task, and confirms all tasks except `lostId`. */
async function run(signals: NodeJS.Signals[], lostId?: string): Promise<Outcome & { count: number }> {
  using tasks = new Pull()
  using results = new Push({ linger: 0 })
  let child: ChildProcess | undefined
  const outcome = runCode(
    PROGRAM.replace("'czmq'", () => "'$src/index.ts'"),
    {
      cwd: await createProject(),
      args: ['ventilator.js', await connect(tasks), await connect(results)],
      onStart: (started) => {
        child = started.once('close', () => tasks.close())
      },
    },
  )
  let count = 0
  for await (const [id] of tasks) {
    const signal = signals[count++ - 200]
    if (signal) child?.kill(signal)
    if (String(id) !== lostId) await results.send(String(id))
  }
  return { ...(await outcome), count }
}

describeOnLinux('the recommended shutdown of a pipeline', () => {
  for (const signals of [['SIGTERM'], ['SIGINT', 'SIGINT']] satisfies NodeJS.Signals[][])
    it(`delivers all tasks at ${signals.join(' and ')}`, async () => {
      const { count, ...outcome } = await run(signals)
      assert.deepEqual(outcome, {
        code: 0,
        signal: null,
        stdout: `All ${count} tasks are confirmed\n`,
        stderr: '',
      })
    })

  it('names the tasks that are not confirmed in time, and fails', async () => {
    const { code, stdout, stderr } = await run(['SIGTERM'], '7')
    assert.deepEqual(
      { code, stdout, stderr },
      { code: 1, stdout: '', stderr: '1 unconfirmed, with the ids 7\n' },
    )
  })
})
