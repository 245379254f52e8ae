// Engines whose replacements fail for a while.

import { deepEqual, equal, match, ok, rejects } from 'node:assert/strict'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { runCode } from '../../../../test/helpers/child.ts'
import { until } from '../../../../test/helpers/until.ts'
import { collectWarnings } from '../../../../test/helpers/warnings.ts'
import { type Engine, Engines, python, type StartOptions } from '../../src/index.ts'
import { COMMAND, useMachines } from '../hosts/machines.ts'
import { rescheduleTimers } from '../timers.ts'
import { describeWithPython } from './tasks.ts'

/** These scripts stand in for ssh. */
const SSH_SCRIPTS = {
  python: 'for command; do :; done; PATH=/usr/bin:/bin:/usr/local/bin SHELL=/bin/false; eval "$command"',
  node: `read -r _; exec '${process.execPath}' '${COMMAND}' --stdio`,
}
/** Fails while the file `outage` exists, and counts its failures there. */
const connect = python<(ending: 'raise' | 'exit') => void>(`
  import os
  def connect(ending):
      if not os.path.exists('outage'): return
      with open('outage', 'a') as file: file.write('x')
      if ending == 'raise': raise ConnectionError('No licence')
      os.write(2, b'No licence')
      os._exit(3)`)
const double = python<(value: number) => number>('lambda value: 2 * value')

const createSsh = (script: string) => ({ command: '/bin/sh', args: ['-c', script] })

describeWithPython('an engine whose replacements fail', () => {
  const { folder, nameserver, host, find, also } = useMachines()
  const getOutagePath = () => join(folder(), 'outage')
  const beginOutage = () => writeFileSync(getOutagePath(), '')
  const endOutage = () => rmSync(getOutagePath())
  const countFailures = () => readFileSync(getOutagePath()).length

  /** Returns the options for an engine that fails during the outage. */
  function createOptions(cause: 'start' | 'raise' | 'exit'): StartOptions {
    const options = { language: 'python', count: 1, cwd: folder(), output: 'ignore' } as const
    if (cause !== 'start') return { ...options, setup: [connect, cause] }
    const command = join(folder(), 'python')
    const fail = 'printf x >> outage; echo No licence >&2; exit 3'
    writeFileSync(command, `#!/bin/sh\nif [ -e outage ]; then ${fail}; fi\nexec python3 "$@"\n`, {
      mode: 0o755,
    })
    return { ...options, command }
  }

  async function findOnHost(options: StartOptions & { session?: string }): Promise<Engines> {
    const { address } = await nameserver()
    await host({ nameserver: address })
    return find({ nameserver: address, ...options })
  }

  const STARTERS = {
    'on a core': (options) => Engines.start(options),
    'over ssh': (options) => Engines.ssh(['n1'], { ...options, ssh: createSsh(SSH_SCRIPTS.python) }),
    'over ssh with czmq-engine': (options) =>
      Engines.ssh(['n1'], { ...options, ssh: createSsh(SSH_SCRIPTS.node) }),
    // A group that does not wait for other hosts
    'on a host': async (options) => new Engines(await findOnHost(options)),
  } satisfies Record<string, (options: StartOptions) => Promise<Engines>>

  for (const [cause, place] of [
    ['start', 'on a core'],
    ['start', 'over ssh'],
    ['start', 'on a host'],
    ['raise', 'on a core'],
    ['raise', 'over ssh with czmq-engine'],
  ] as const)
    it(`fails its calls with the cause, warns once, and returns: ${cause}, ${place}`, async () => {
      const engines = also(await STARTERS[place](createOptions(cause)))
      const engine = engines.at(0) as Engine
      const warnings = await collectWarnings(async () => {
        beginOutage()
        await Promise.all([
          rejects(engine.restart(), /No licence/),
          rejects(engines.run(double, 1), /No licence/),
        ])
        equal(engines.length, 0)
        for (const call of [() => engine.restart(), () => engine.ping(), () => engines.run(double, 1)])
          await rejects(call, /No licence\. The engine returns by itself once that cause is fixed$/)
        await rejects(engines.run(double, 1), /There are no engines at present/)
        // A further failure must not warn again
        if (place === 'on a core') await until(() => countFailures() > 3)
        endOutage()
        await until(() => engines.length === 1)
      })
      deepEqual(
        warnings.map(({ code }) => code),
        ['CZMQ_ENGINE_SETUP'],
      )
      match(String(warnings[0]), /No licence\. The engine takes no tasks until/)
      deepEqual(await engines.map(double, [1, 2]).toArray(), [2, 4])
    })

  it('warns again in its next outage, also if its setup ends the process', async () => {
    await using engines = await Engines.start(createOptions('exit'))
    const warnings = await collectWarnings(async () => {
      for (const _ of [1, 2]) {
        beginOutage()
        await rejects(engines.each.restart(), /No licence/)
        endOutage()
        await until(() => engines.length === 1)
      }
    })
    equal(warnings.length, 2)
  })

  it('joins a map that has begun without it', async () => {
    await using engines = await Engines.start({ ...createOptions('raise'), count: 2 })
    const engine = engines.at(0) as Engine
    await collectWarnings(async () => {
      beginOutage()
      await rejects(engine.restart())
    })

    // The other engine takes the first item, which never ends
    const other = engines.at(0) as Engine
    const block = python<(item: number) => number>('lambda item: item or __import__("time").sleep(1000)')
    const blocked = engines.map(block, [0, 1], { ordered: false }).settled()
    await until(() => other.busy)
    endOutage()
    deepEqual((await blocked.next()).value, { status: 'fulfilled', engine, index: 1, value: 1 })
    await blocked.return?.()
  })

  it('doubles the pause before its setup from 1 s to 30 s', async () => {
    await using engines = await Engines.start(createOptions('raise'))
    beginOutage()
    await collectWarnings(async () => {
      const pauses = [1000, 2000, 4000, 8000, 16_000, 30_000, 30_000]
      for (const [index, pause] of pauses.entries()) {
        using timers = rescheduleTimers(pause)
        if (index === 0) await rejects(engines.each.restart())
        await until(() => timers.pending === 1 && countFailures() === 3 + index)
        timers.fire()
      }
    })
  })

  for (const place of ['on a core', 'over ssh'] as const)
    it(`also returns if its old process has an open stream, ${place}`, async () => {
      const engines = also(await STARTERS[place]({ ...createOptions('start'), maxTasks: 1 }))
      const stream = engines.stream(python<() => number[]>('lambda: range(1000)'))
      await collectWarnings(async () => {
        beginOutage()
        await stream.next()
        await until(() => countFailures() > 0)
        endOutage()
        await until(async () => (await engines.run(double, 1).catch(() => null)) === 2)
      })
      await stream.return?.()
    })

  it('is given up in a session, where each restart would end the tasks of other programs', async () => {
    const engine = (await findOnHost({ ...createOptions('raise'), session: 'shared' })).at(0) as Engine
    beginOutage()
    const [warning] = await collectWarnings(() => rejects(engine.restart(), /No licence/))
    match(String(warning), /No licence\. The engine is given up/)
    await rejects(engine.ping(), /has ended.*No licence$/)
  })

  for (const [cause, ssh] of [
    ['start', undefined],
    ['start', createSsh(SSH_SCRIPTS.python)],
    ['raise', undefined],
  ] as const)
    it(`does not keep its program alive: ${cause}${ssh ? ', over ssh' : ''}`, async () => {
      const options = { ...createOptions(cause), setup: undefined, ssh }
      const { code, stdout } = await runCode(`
        import { writeFileSync } from 'node:fs'
        import { Engines, python } from '@czmq/engine'
        const options = ${JSON.stringify(options)}
        if (!options.command) options.setup = python('lambda: 1 / (not __import__("os").path.exists("outage"))')
        const engines = await (options.ssh ? Engines.ssh(['n1'], options) : Engines.start(options))
        writeFileSync(${JSON.stringify(getOutagePath())}, '')
        await engines.each.restart().catch(() => console.log('down'))`)
      deepEqual([code, stdout], [0, 'down\n'])
      ok(countFailures() < 30, 'The program has waited for the attempts')
    })
})
