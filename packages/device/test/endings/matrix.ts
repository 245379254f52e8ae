// A test matrix with three dimensions: the operation on a device, how the operation ends, and the kind of
// connection (`Way`). Hosts are a real sshd or busybox's telnetd with bash. Routers are mocks behind the same
// sshd.
//
// Each scenario runs with two kinds of connection, chosen in rotation. With DEVICE_MATRIX=all, it runs with
// every kind that it lists.

import { existsSync } from 'node:fs'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { SEED } from '../../../../test/helpers/random.ts'
import { limitToTimeout } from '../../../../test/helpers/timeout.ts'
import { until } from '../../../../test/helpers/until.ts'
import { HAS_FILE_SERVER } from '../bed/file-server.ts'
import { testFolder } from '../bed/folder.ts'
import { describePendingWork } from '../bed/processes.ts'
import { hasProgram } from '../bed/programs.ts'
import { startSshd } from '../bed/sshd.ts'
import { HAS_TELNETD, startTelnetd } from '../bed/telnetd.ts'
import { Cell, ROUTER_PORT_FILE, type Servers, type Way } from './cell.ts'

export const DIRECT: readonly Way[] = ['openssh', 'telnet', 'ssh2', 'jump', 'jump-ssh2']
export const SSH: readonly Way[] = ['openssh', 'agent', 'ssh2', 'jump', 'jump-ssh2']
export const ALL: readonly Way[] = [...DIRECT, 'agent']
const WAYS_PER_SCENARIO = process.env.DEVICE_MATRIX === 'all' ? ALL.length : 2
const TIMEOUT_MS = 120_000

export type AddScenario = (title: string, ways: readonly Way[], run: (cell: Cell) => Promise<void>) => void

/** Defines a suite, in which `body` adds scenarios. */
export function describeMatrix(title: string, body: (scenario: AddScenario) => void): void {
  const hasPrograms = HAS_FILE_SERVER && HAS_TELNETD && hasProgram('busybox nc')
  describeWith('sshd or busybox telnetd', hasPrograms, title, function () {
    this.timeout(TIMEOUT_MS)
    const { path: folder, remove } = testFolder()
    const stops: (() => unknown)[] = []
    let servers: Servers
    before(async () => {
      const shell = `export HOME=${folder} PS1='ada@web1:~$ '; cd`
      const port = `${folder}/${ROUTER_PORT_FILE}`
      const router = `[ ! -f ${port} ] || { stty raw -echo; exec busybox nc 127.0.0.1 $(cat ${port}); }`
      const command = `${router}; ${shell}; eval "\${SSH_ORIGINAL_COMMAND:-exec bash --norc}"`
      const sftp = 'Subsystem sftp /usr/lib/openssh/sftp-server'
      const sshd = await startSshd([sftp, 'KexAlgorithms curve25519-sha256'], () => command)
      const telnetd = await startTelnetd(`#!/bin/sh\n${shell}; exec bash --norc\n`)
      stops.push(sshd.stop, telnetd.stop)
      servers = { folder, sshd, telnetd }
    })
    after(async () => {
      for (const stop of stops) await stop()
      remove()
    })
    let turn = SEED
    body((scenario, ways, run) => {
      turn++
      const step = Math.max(1, ways.length >> 1)
      const chosen = [turn, turn + step].map((at) => ways[at % ways.length])
      for (const way of ways.filter((each) => ways.length <= WAYS_PER_SCENARIO || chosen.includes(each)))
        it(`${scenario} (${way})`, () => runScenario(new Cell(way, servers), run))
    })
  })
}

/** Runs a scenario and ends its cell. If either hangs, rejects with what the process is waiting for. */
async function runScenario(cell: Cell, run: (cell: Cell) => Promise<void>): Promise<void> {
  let step = 'The scenario'
  const runAndEnd = async () => {
    try {
      await run(cell)
      step = 'The cleanup'
    } catch (error) {
      step = `The cleanup after "${String(error)}"`
      throw error
    } finally {
      await cell.end()
    }
  }

  let timer: NodeJS.Timeout | undefined
  const hang = new Promise<never>((_, reject) => {
    const report = () => reject(new Error(`${step} has not ended. ${describePendingWork()}`))
    timer = setTimeout(report, limitToTimeout(TIMEOUT_MS))
  })
  await Promise.race([runAndEnd(), hang]).finally(() => clearTimeout(timer))
}

export const ENDINGS = [
  'a signal',
  'a cut link',
  'an ended link',
  'a stalled link',
  'a timeout',
  'a stopped agent',
] as const
export type EndingName = (typeof ENDINGS)[number]

/** An event that interrupts a call, such as a timeout or a lost connection. */
export interface Ending {
  /** Runs the call with the options that the ending needs. */
  run<T>(call: (options: { signal?: AbortSignal; timeout?: number }) => Promise<T>): Promise<T>
  /** Ends the call. */
  act(): unknown
  /** The names of the errors with which the call may reject. */
  readonly errors: readonly string[]
}

export function waysFor(ending: EndingName, ways: readonly Way[]): readonly Way[] {
  return ending === 'a stopped agent' ? ['agent'] : ways
}

export function createEnding(name: EndingName, cell: Cell): Ending {
  if (name === 'a timeout' || name === 'a stalled link')
    return createTimeout(() => name === 'a stalled link' && cell.link.stall())
  const controller = new AbortController()
  const endings = {
    'a signal': { act: () => controller.abort(), errors: ['Cancelled'] },
    'a cut link': { act: () => cell.link.cut(), errors: ['ConnectionLost', 'TransferFailed'] },
    'an ended link': { act: () => cell.link.end(), errors: ['ConnectionLost', 'TransferFailed'] },
    'a stopped agent': { act: () => cell.replaceAgent(), errors: ['ConnectionLost'] },
  }
  return { ...endings[name], run: (call) => call(name === 'a signal' ? { signal: controller.signal } : {}) }
}

/**
 * The `timeout` of a call. It is far longer than any other delay, so the `setTimeout` spy can recognise it.
 */
const CONTROLLED_TIMEOUT_MS = 2_000_000_000

/**
 * Returns an ending in which the call times out. The timeout expires only after `act`, so it cannot interrupt
 * an earlier step on a slow machine.
 */
function createTimeout(prepare: () => unknown): Ending {
  let isDue = false
  return {
    errors: ['Timeout'],
    act: () => {
      prepare()
      isDue = true
    },
    run: async (call) => {
      const { setTimeout: original } = globalThis
      let expire = () => {}
      const spy = (callback: () => void, ms: number, ...rest: []) => {
        if (ms < CONTROLLED_TIMEOUT_MS) return original(callback, ms, ...rest)
        expire = callback
        // Unref the real timer. After the test has called the callback, the package does not clear the timer
        return original(callback, ms).unref()
      }
      Object.assign(globalThis, { setTimeout: spy })
      // Fire the timeout repeatedly, because data that is still in transit restarts it
      const timer = setInterval(() => isDue && expire(), 20)
      try {
        return await call({ timeout: CONTROLLED_TIMEOUT_MS })
      } finally {
        clearInterval(timer)
        Object.assign(globalThis, { setTimeout: original })
      }
    },
  }
}

export function untilExists(file: string): Promise<void> {
  return until(() => existsSync(file), { description: file })
}
