import { deepEqual, equal, notEqual, ok, rejects } from 'node:assert/strict'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '../../../../test/helpers/folder.ts'
import { until } from '../../../../test/helpers/until.ts'
import { KILL_DELAY_MS } from '../../src/host/task-stopper.ts'
import { EngineDied, Engines, python } from '../../src/index.ts'
import { STUCK_GRACE_MS } from '../../src/schedule/processes.ts'
import { useMachines } from '../hosts/machines.ts'
import { collect } from '../items.ts'
import { describeNats } from '../jetstream/nats.ts'
import { collectWarnings } from '../jetstream/warnings.ts'
import { rescheduleTimers } from '../timers.ts'
import { describeWithPython } from './tasks.ts'

const getPid = python<() => number>('lambda: __import__("os").getpid()')
const sleep = python<() => void>(`
import time, czmq_engine
def sleep():
    czmq_engine.task().report(0)
    time.sleep(600)`)
const awaitFile = python<(file: string) => number>(`
import os, time
def wait(file):
    while not os.path.exists(file): time.sleep(0.01)
    return os.getpid()`)
/** Creates the file, and holds the GIL until the file is removed. */
const holdGil = python<(file: string) => void>(`
import ctypes, os
def hold(file):
    os.environ['FILE'] = file
    ctypes.PyDLL(None).system(b': >"$FILE"; while [ -e "$FILE" ] && kill -0 $PPID 2>&-; do sleep 0.1; done')`)
/** A setup that only one process at a time can pass. It notes each conflict in the file. */
const lock = python<(file: string, conflict: string) => void>(`
import fcntl, os
def lock(file, conflict):
    global held
    held = open(file, 'a')
    try:
        fcntl.flock(held, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError:
        print(conflict, file=held, flush=True)
        if conflict == 'fails': raise
        if conflict == 'dies': os._exit(1)
        fcntl.flock(held, fcntl.LOCK_EX)`)
const options = { language: 'python', count: 1, concurrency: 3 } as const

function cancelWhileAsleep(engines: Engines): Promise<unknown> {
  const stop = new AbortController()
  return engines.with({ signal: stop.signal, report: () => stop.abort() }).run(sleep)
}

async function cancelWhileFrozen(engines: Engines, file: string): Promise<void> {
  const stop = new AbortController()
  const held = engines.with({ signal: stop.signal }).run(holdGil, file)
  await until(() => existsSync(file))
  stop.abort()
  await rejects(held, { name: 'AbortError' })
}

function hasExited(pid: number): boolean {
  try {
    return !process.kill(pid, 0)
  } catch {
    return true
  }
}

describeWithPython('with concurrency, a Python task that cannot be interrupted', () => {
  const machines = useMachines()
  const find = async (more: { session?: string }) => {
    const { address: nameserver } = await machines.nameserver()
    await machines.host({ nameserver })
    return machines.find({ ...options, ...more, nameserver })
  }
  const runLocally =
    'for command; do :; done; PATH=/usr/bin:/bin:/usr/local/bin SHELL=/bin/false; eval "$command"'
  const places = {
    'on this machine': () => Engines.start(options),
    'on a host': () => find({}),
    'on a host with only Python': () =>
      Engines.ssh(['n1'], { ...options, ssh: { command: '/bin/sh', args: ['-c', runLocally] } }),
    'in a session': () => find({ session: 'lab' }),
  }
  for (const [place, start] of Object.entries(places))
    it(`fails alone ${place}`, async () => {
      await using engines = await start()
      const gate = join(machines.folder(), 'gate')
      const healthy = engines.run(awaitFile, gate)
      await rejects(cancelWhileAsleep(engines), { name: 'AbortError' })
      const next = engines.run(getPid)
      if (place !== 'in a session') await next
      writeFileSync(gate, '')
      const pid = await healthy
      notEqual(await next, pid)
      await until(() => hasExited(pid), { timeout: STUCK_GRACE_MS - 5000 })
    })

  for (const [place, start] of Object.entries(places))
    it(`has its engine killed ${place} if it holds the GIL, and the others have retries`, async () => {
      await using engines = await start()
      const gate = join(machines.folder(), 'gate')
      const pid = await engines.run(getPid)
      const patient = engines.with({ retries: 1 })
      const healthy = Promise.all([patient.run(awaitFile, gate), patient.map(awaitFile, [gate]).toArray()])
      await cancelWhileFrozen(engines, `${gate}-held`)
      await until(() => hasExited(pid), { timeout: STUCK_GRACE_MS - 5000 })
      writeFileSync(gate, '')
      const next = await engines.run(getPid)
      deepEqual(await healthy, [next, [next]])
    })

  it('lets a task without retries finish, even if it holds the GIL for a while', async () => {
    await using engines = await Engines.start(options)
    const gate = join(machines.folder(), 'gate')
    const pid = await engines.run(getPid)
    const healthy = engines.run(awaitFile, gate)
    await cancelWhileFrozen(engines, `${gate}-held`)
    rmSync(`${gate}-held`)
    writeFileSync(gate, '')
    equal(await healthy, pid)
  })

  it('lets a task with retries finish if the process responds', async () => {
    await using engines = await Engines.start(options)
    const gate = join(machines.folder(), 'gate')
    const pid = await engines.run(getPid)
    const healthy = engines.with({ retries: 1 }).run(awaitFile, gate)
    using kills = rescheduleTimers(KILL_DELAY_MS)
    const cancelled = rejects(cancelWhileAsleep(engines), { name: 'AbortError' })
    await until(() => kills.pending > 0)
    // The engine handles interrupts in order, so it has confirmed the first once this task has failed
    await rejects(engines.with({ timeout: 100 }).run(awaitFile, gate), { name: 'TimeoutError' })
    kills.fire()
    await cancelled
    writeFileSync(gate, '')
    equal(await healthy, pid)
  })

  for (const conflict of ['fails', 'dies', 'blocks'])
    it(`keeps its engine if the successor's setup ${conflict} beside the old process`, async () => {
      const file = join(machines.folder(), 'lock')
      await using engines = await Engines.start({ ...options, setup: [lock, file, conflict] })
      const healthy = engines.run(awaitFile, `${file}-gate`)
      await rejects(cancelWhileAsleep(engines), { name: 'AbortError' })
      const next = engines.run(getPid)
      await until(() => readFileSync(file, 'utf8') !== '')
      // Starting another engine takes about as long as a further attempt would
      await (await Engines.start({ ...options, setup: getPid })).close()
      writeFileSync(`${file}-gate`, '')
      notEqual(await healthy, await next)
      equal(readFileSync(file, 'utf8'), `${conflict}\n`)
    })

  describeNats('beside a task of a queue', (nats) => {
    it('has its engine killed if it holds the GIL', async () => {
      await using engines = await Engines.start(options)
      await using queue = await nats().open()
      const gate = join(machines.folder(), 'gate')
      const pid = await engines.run(getPid)
      const noteAndWait = python<(file: string) => number>(`
import os, time
def wait(file):
    open(file + '-begun', 'w').close()
    while not os.path.exists(file): time.sleep(0.01)
    return os.getpid()`)
      void queue.serve(engines)
      const healthy = queue.map(noteAndWait, [gate], { id: 'a' }).toArray()
      await until(() => existsSync(`${gate}-begun`))
      await cancelWhileFrozen(engines, `${gate}-held`)
      ok(hasExited(pid))
      writeFileSync(gate, '')
      deepEqual(await healthy, [await engines.run(getPid)])
    })
  })

  it('has its engine killed at once if nothing else runs there', async () => {
    await using engines = await Engines.start(options)
    await rejects(
      engines.with({ timeout: 500 }).run(sleep),
      (error: Error) => error.cause instanceof EngineDied,
    )
    ok(await engines.run(getPid))
  })

  it('lets an open stream finish, even if it is a stream itself', async () => {
    await using engines = await Engines.start(options)
    const healthy = engines.stream(python<() => Iterable<number>>('lambda: range(500)'))
    await healthy.next()
    const stuck = python<() => Iterable<null>>('lambda: map(__import__("time").sleep, [600])')
    await rejects(collect(engines.with({ timeout: 500 }).stream(stuck)), { name: 'TimeoutError' })
    equal((await collect(healthy)).length, 499)
  })

  it('fails the other tasks with the reason once their time is up', async () => {
    await using engines = await Engines.start(options)
    using limits = rescheduleTimers(STUCK_GRACE_MS)
    const other = engines.run(sleep)
    await rejects(cancelWhileAsleep(engines), { name: 'AbortError' })
    limits.fire()
    await rejects(other, { name: 'EngineDied', message: /killed 30 s after another task/ })
    ok(await engines.run(getPid))
  })
})

describeWithPython('a setup that fails beside a process with an open stream', () => {
  const warnings = collectWarnings()
  it('waits for the stream with a warning', async () => {
    const file = join(temporaryFolder(), 'lock')
    await using engines = await Engines.start({ ...options, maxTasks: 1, setup: [lock, file, 'fails'] })
    const stream = engines.stream(python<() => Iterable<number>>('lambda: range(500)'))
    await stream.next()
    const next = engines.run(getPid)
    await warnings.expect(/failed beside its previous process/)
    equal((await collect(stream)).length, 499)
    ok(await next)
    equal(warnings.all.length, 1)
  })
})
