// Tasks that misbehave, in both languages.

import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { python } from '../../src/index.ts'
import { HAS_PYTHON } from '../started.ts'

/** Engines provide this function as a global. */
declare const task: typeof import('../../src/index.ts').task

export interface Tasks {
  /** Returns its argument. */
  echo(value: number): number
  /** Appends a number to a file, then returns its square. */
  note(entry: [file: string, number: number]): number
  /** Never returns. */
  loop(): void
  /** Sends a report, and never returns. */
  reportAndLoop(): void
  /** Sends a report, and then behaves like `rest`. */
  reportAndRest(milliseconds: number): number
  /** Returns a promise that is never settled. */
  wait(): void
  /** Kills its engine if the number is 13, and otherwise doubles the number. */
  dieOf13(number: number): number
  /** Waits asynchronously for the given number of milliseconds. */
  rest(milliseconds: number): number
  /** Keeps the CPU busy for the given number of milliseconds. */
  compute(milliseconds: number): number
  /** Kills its engine when it is called with true. */
  die(isDeadly: boolean): boolean
  /** Starts a subprocess that never exits, and returns its pid. */
  startHelper(): number
  /** Writes to stderr, and ends its engine with exit code 7. */
  fail(): void
  /** Starts a subprocess that inherits the engine's output, reports its pid, and kills the engine. */
  leaveDaemon(): void
  /** Writes garbage to the reply descriptor. */
  disturb(): void
}

const node: Tasks = {
  echo: (value) => value,
  note: (async ([file, number]: [string, number]) => {
    const { appendFileSync } = await import('node:fs')
    appendFileSync(file, `${number}\n`)
    return number ** 2
  }) as unknown as Tasks['note'],
  loop: () => {
    for (;;);
  },
  reportAndLoop: () => {
    task().report(null)
    for (;;);
  },
  reportAndRest: ((milliseconds: number) => {
    task().report(null)
    return new Promise((resolve) => setTimeout(resolve, milliseconds, milliseconds))
  }) as unknown as Tasks['rest'],
  wait: () => new Promise(() => {}) as unknown as undefined,
  dieOf13: (number) => {
    if (number === 13) process.kill(process.pid, 'SIGKILL')
    return number * 2
  },
  rest: ((milliseconds: number) =>
    new Promise((resolve) => setTimeout(resolve, milliseconds, milliseconds))) as unknown as Tasks['rest'],
  compute: (milliseconds) => {
    const end = performance.now() + milliseconds
    while (performance.now() < end);
    return milliseconds
  },
  die: (isDeadly) => {
    if (isDeadly) process.kill(process.pid, 'SIGKILL')
    return isDeadly
  },
  startHelper: (async () => {
    const { spawn } = await import('node:child_process')
    return spawn('sleep', ['1000']).pid
  }) as unknown as Tasks['startHelper'],
  fail: () => {
    console.error('first words')
    console.error('last words')
    process.exit(7)
  },
  leaveDaemon: (async () => {
    const { spawn } = await import('node:child_process')
    task().report(spawn('sleep', ['1000'], { detached: true, stdio: ['ignore', 1, 2] }).pid)
    process.kill(process.pid, 'SIGKILL')
  }) as unknown as Tasks['leaveDaemon'],
  disturb: (async () => {
    const { writeSync } = await import('node:fs')
    writeSync(4, 'x'.repeat(100))
    await new Promise(() => {})
  }) as unknown as Tasks['disturb'],
}

const pythonTasks: Tasks = {
  echo: python('lambda value: value'),
  note: python(`
    def note(entry):
        file, number = entry
        with open(file, 'a') as numbers:
            numbers.write(f'{number}\\n')
        return number ** 2`),
  loop: python(`
    def loop():
        while True:
            pass`),
  reportAndLoop: python(`
    def report_and_loop():
        from czmq_engine import task
        task().report(None)
        while True:
            pass`),
  reportAndRest: python(`
    async def report_and_rest(milliseconds):
        import asyncio
        from czmq_engine import task
        task().report(None)
        await asyncio.sleep(milliseconds / 1000)
        return milliseconds`),
  wait: python(`
    async def wait():
        import asyncio
        await asyncio.sleep(1e6)`),
  dieOf13: python(`
    def die_of_13(number):
        import os
        return os.kill(os.getpid(), 9) if number == 13 else number * 2`),
  rest: python(`
    async def rest(milliseconds):
        import asyncio
        await asyncio.sleep(milliseconds / 1000)
        return milliseconds`),
  compute: python(`
    def compute(milliseconds):
        from time import perf_counter
        end = perf_counter() + milliseconds / 1000
        while perf_counter() < end:
            pass
        return milliseconds`),
  die: python(`
    def die(is_deadly):
        import os
        return is_deadly and os.kill(os.getpid(), 9)`),
  startHelper: python(`
    def start_helper():
        import subprocess
        return subprocess.Popen(['sleep', '1000']).pid`),
  fail: python(`
    def fail():
        import os, sys
        print('first words', file=sys.stderr)
        os.write(2, b'last words\\n')
        os._exit(7)`),
  leaveDaemon: python(`
    def leave_daemon():
        import os, subprocess
        from czmq_engine import task
        task().report(subprocess.Popen(['sleep', '1000'], start_new_session=True).pid)
        os.kill(os.getpid(), 9)`),
  disturb: python(`
    def disturb():
        import os, time
        os.write(4, b'x' * 100)
        time.sleep(1000)`),
}

export const TASKS = { node, python: pythonTasks }

/** Defines the same tests for Node.js and Python engines. */
export function describeBoth(title: string, body: (language: 'node' | 'python', tasks: Tasks) => void): void {
  describe(`${title}: Node.js`, () => body('node', node))
  describeWith('python3', HAS_PYTHON, `${title}: Python`, () => body('python', pythonTasks))
}

/** Like `describe`, but skipped if Python is missing. */
export function describeWithPython(title: string, body: () => void): void {
  describeWith('python3', HAS_PYTHON, title, body)
}
