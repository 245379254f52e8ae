import { deepEqual, equal, ok, rejects } from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { setImmediate as iteration, setTimeout as pause } from 'node:timers/promises'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { Spinner } from '../../src/common/spinner.ts'
import { type Engine, Engines } from '../../src/index.ts'
import { range } from '../items.ts'
import { describeEngines, HAS_PYTHON } from '../started.ts'

/** Waits that are short (s) or long (l), and which of them spin (+). */
const WAITS = `lllsllll${'l'.repeat(32)}${'s'.repeat(32)}slllll`
const SPINS = `++++++++${'-'.repeat(31)}+${'-'.repeat(31)}++++++-`

/** Simulates the waits in Python. For a long wait, data arrives only once the read blocks. */
const PYTHON_SIMULATION = `
import os, select, sys
from czmq_engine import spinning
ours, theirs = os.pipe()
source = spinning.SpinningSource(ours, 200)
spinning.select = lambda *args: calls.append('select') or select.select(*args)
spinning.sched_yield = lambda: calls.append('yield') or os.sched_yield()
spinning.readv = lambda *args: (wait == 's' or os.write(theirs, b'x')) and os.readv(*args)
for wait in sys.argv[1]:
    calls = []
    if wait == 's': os.write(theirs, b'x')
    assert source.read(9) == b'x'
    assert calls.count('yield') == (calls.count('select') if wait == 'l' else 0)
    print('+' if calls else '-', end='')`

const countImmediates = () => process.getActiveResourcesInfo().filter((name) => name === 'Immediate').length

describe('spinning', () => {
  const RULES = 'pauses after 4 long waits, and resumes if a trial on every 32nd wait is short'

  it(`${RULES}, in Node.js`, async () => {
    let [time, spins] = [0, '']
    const spinner = new Spinner(200, { now: () => time })
    for (const wait of WAITS) {
      const before = countImmediates()
      spinner.begin()
      spins += countImmediates() > before ? '+' : '-'
      time += wait === 's' ? 0.19 : 0.21
      spinner.end()
      await iteration()
    }
    equal(spins, SPINS)
  })

  describeWith('python3', HAS_PYTHON, 'in Python', () => {
    it(`${RULES}, in Python`, () => {
      const cwd = join(import.meta.dirname, '../../src/runtime')
      equal(execFileSync('python3', ['-c', PYTHON_SIMULATION, WAITS], { cwd, encoding: 'utf8' }), SPINS)
    })
  })

  it('keeps the event loop running, and stops at its time limit', async () => {
    let [time, polls] = [0, 0]
    const now = () => {
      polls++
      return time
    }
    const pollsInThreeIterations = async () => {
      polls = 0
      for (const _ of range(3)) await iteration()
      return polls
    }
    new Spinner(200, { now }).begin()
    equal(await pollsInThreeIterations(), 3)
    time = 0.2
    equal(await pollsInThreeIterations(), 1)
  })

  it('Engines.start rejects a spin option that is not an integer from 0 to 10000', async () => {
    const message = /^spin must be a whole number of microseconds from 0 to 10000, not /
    for (const spin of [-1, 0.5, 10_001, Number.NaN, Number.POSITIVE_INFINITY])
      await rejects(Engines.start({ spin }), { name: 'RangeError', code: 'ERR_OUT_OF_RANGE', message })
    for (const spin of ['200', true, null, 200n] as never[])
      await rejects(Engines.start({ spin }), { name: 'TypeError', code: 'ERR_INVALID_ARG_TYPE', message })
  })

  it('Engines.find rejects the spin option together with session', async () => {
    const options = { nameserver: 'tcp://127.0.0.1:1', session: 'shared', spin: 200 }
    await rejects(Engines.find(options), /session cannot have maxTasks, maxMemory or spin/)
  })
})

/** Milliseconds of CPU time. */
const CPU_TIME_CODE = {
  node: '(process.cpuUsage().user + process.cpuUsage().system) / 1000',
  python: '__import__("time").process_time() * 1000',
}
const IDLE_MS = 200

for (const language of ['node', 'python'] as const)
  describeEngines(`a ${language} engine with spin`, { language, count: 1, spin: 10_000 }, (engines) => {
    const engine = () => engines().at(0) as Engine

    it('receives large messages intact', async () => {
      const bytes = Buffer.from(Float64Array.from(range(200_000)).buffer)
      deepEqual(await engine().evaluate('data', { data: bytes }), bytes)
    })

    it('uses no CPU time while it is idle', async () => {
      const before = await engine().evaluate<number>(CPU_TIME_CODE[language])
      await pause(IDLE_MS)
      const used = (await engine().evaluate<number>(CPU_TIME_CODE[language])) - before
      ok(used < IDLE_MS / 2, `${used} ms`)
    })
  })
