import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { constants } from 'node:os'
import { createInterface } from 'node:readline'
import { program } from '../helpers/child.ts'
import { describeOnLinux } from '../helpers/linux.ts'
import { itIf } from '../helpers/skip.ts'
import { hasAddon } from '../helpers/tools.ts'
import { until } from '../helpers/until.ts'

/** Forwards SIGINT as npm does, but at the worst time: when the child has begun its cleanup. */
const PARENT = `
  const { once } = require('node:events')
  const signalled = once(process, 'SIGINT')
  const stdio = ['pipe', 'inherit', 'inherit', 'pipe']
  const child = require('node:child_process').spawn(process.execPath, process.argv.slice(1), { stdio })
  Promise.all([signalled, once(child.stdio[3], 'data')]).then(() => child.kill('SIGINT') && child.stdin.end())
  child.on('exit', (code) => process.exit(code ?? 1))`

const SERVICE = `
  import { readFileSync, writeSync } from 'node:fs'
  import { zpoller, zsock, zstr } from '$src/index.ts'
  // A busy machine must not turn the copy into a later signal
  process.uptime = () => 0
  process.on('SIGINT', () => {})
  const [lines, sender] = [zsock.newPull('inproc://lines'), zsock.newPush('inproc://lines')]
  const poller = zpoller.new(lines)
  writeSync(1, 'waiting\\n')
  do zpoller.wait(poller, 100)
  while (!zpoller.terminated(poller))

  for (let index = 0; index < 200; index++) zstr.send(sender, 'line')
  let saved = 0
  while (zpoller.wait(poller, 0)) {
    zstr.recv(lines)
    if (++saved === 1) writeSync(3, 'cleaning up') && readFileSync(0)
  }
  console.log(saved)`

const RECEIVER = `
  import { writeSync } from 'node:fs'
  import { zsock, zstr, zsys } from '$src/index.ts'
  zsys.catchInterrupts()
  const jobs = zsock.newPull('inproc://jobs')
  writeSync(1, 'waiting\\n')
  console.log(zstr.recv(jobs), zsys.interrupted())`

const toArguments = (code: string) => ['--input-type=module', '--eval', program(code)]
const readStatus = (thread: number) => readFileSync(`/proc/${thread}/status`, 'utf8')

function acceptsSigterm(thread: number): boolean {
  const blocked = BigInt(`0x${/SigBlk:\s*(\w+)/.exec(readStatus(thread))?.[1]}`)
  return (blocked & (1n << BigInt(constants.signals.SIGTERM - 1))) === 0n
}

describeOnLinux('a signal from outside', () => {
  const itWithAddon = itIf('the addon', hasAddon)
  let stop = (): unknown => undefined
  afterEach(() => void stop())

  /** Runs Node in a new process group, signals it after its first line, and returns its second line. */
  async function runAndSignal(args: string[], signal: (pid: number) => unknown): Promise<string> {
    const env = { ...process.env, CZMQ_EVENT_LOOP: 'addon' }
    const child = spawn(process.execPath, args, { env, detached: true })
    const pid = child.pid as number
    stop = () => child.exitCode ?? child.signalCode ?? process.kill(-pid, 'SIGKILL')
    const ended = Promise.all([once(child, 'close'), child.stderr.setEncoding('utf8').toArray()])
    const lines = []
    for await (const line of createInterface(child.stdout)) if (lines.push(line) === 1) await signal(pid)
    assert.deepEqual(await ended, [[0, null], []])
    return String(lines[1])
  }

  itWithAddon('to the group of a parent that forwards it lets the child save all messages', async () => {
    const args = ['--eval', PARENT, '--', ...toArguments(SERVICE)]
    assert.equal(await runAndSignal(args, (pid) => process.kill(-pid, 'SIGINT')), '200')
  })

  itWithAddon("to another thread ends the main thread's receive after catchInterrupts", async () => {
    const line = await runAndSignal(toArguments(RECEIVER), async (pid) => {
      await until(
        () =>
          /poll|^0$/.test(readFileSync(`/proc/${pid}/wchan`, 'utf8')) && /^State:\sS/m.test(readStatus(pid)),
      )
      const threads = readdirSync(`/proc/${pid}/task`).map(Number)
      // Linux prefers the thread whose id is given
      process.kill(threads.find((each) => each !== pid && acceptsSigterm(each)) as number, 'SIGTERM')
    })
    assert.equal(line, 'null true')
  })
})
