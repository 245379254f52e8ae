// A worker of chaos.long.test.ts. Its argument is its `Settings` as JSON. It appends the number of each task to a log.

import { openSync, writeSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { curveClient, TaskWorker } from '../../../src/index.ts'

export interface Settings {
  readonly address: string
  readonly serverKey: string | null
  readonly heartbeatTimeout: number
  readonly concurrency: number
  /** The number of `TaskWorker`s in the process. */
  readonly sockets: number
  readonly isAsync: boolean
  readonly log: string
}

export interface Item {
  readonly number: number
  readonly kind: 'plain' | 'throws' | 'poison'
  readonly milliseconds: number
  readonly bytes: Buffer
}

const { address, serverKey, heartbeatTimeout, concurrency, sockets, isAsync, log } = JSON.parse(
  process.argv[2] ?? '',
) as Settings
const file = openSync(log, 'a')
const stop = new AbortController()
process.on('SIGTERM', () => stop.abort())

function finish({ number, kind, bytes }: Item): unknown {
  if (kind === 'throws') throw new Error(`no ${number}`)
  if (kind === 'poison') process.kill(process.pid, 'SIGKILL')
  return [3 * number, bytes]
}

function handle(item: Item): unknown {
  writeSync(file, `${item.number}\n`)
  if (item.milliseconds === 0) return finish(item)
  if (isAsync) return sleep(item.milliseconds).then(() => finish(item))
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, item.milliseconds)
  return finish(item)
}

function serve(): Promise<void> {
  const worker = new TaskWorker<Item>({ heartbeatInterval: 100, heartbeatTimeout })
  if (serverKey) curveClient(worker, { serverKey })
  worker.connect(address)
  return worker.serve(handle, { concurrency, signal: stop.signal })
}

const services = Array.from({ length: sockets }, serve)
console.log('ready')
await Promise.all(services)
