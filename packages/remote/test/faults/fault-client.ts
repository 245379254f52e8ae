// A client in a child process. Usage: `fault-client.ts ADDRESS [HEARTBEAT-TIMEOUT]`.
// Reads commands of the form `patient|impatient METHOD TOKEN NUMBER` from stdin. For each command, prints
// `TOKEN ok`, or `TOKEN` and the name of the error.

import { createInterface } from 'node:readline'
import { collectGarbage } from '../../../../test/helpers/gc.ts'
import { Context, type Remote, RemoteError } from '../../src/index.ts'
import { applyDefaultTransport } from '../helpers/default-transport.ts'
import type { Faults } from './fault-worker.ts'

applyDefaultTransport()

const [, , address = '', timeout = '60000'] = process.argv
const heartbeat = { interval: 200, timeout: Number(timeout) }
const clientOf = (patience: number): Context =>
  new Context({ heartbeat, patience, timeout: 60_000, connectTimeout: 60_000, linger: 60_000 })
const clients = new Map([
  ['patient', clientOf(60_000)],
  ['impatient', clientOf(100)],
])
/** The streams that were left partly read. */
const unreadStreams: AsyncIterator<unknown>[] = []

type Task = (proxy: Remote<Faults>, token: string, number: number) => Promise<unknown>
const tasks: Record<string, Task> = {
  slowly: (proxy, token, milliseconds) => proxy.slowly(token, milliseconds),
  held: (proxy, token) => proxy.held(token),
  /** The service pauses the stream in the middle, until it gets SIGUSR2. */
  async read(proxy, _, count) {
    let next = 0
    for await (const tick of proxy.ticks(count, count / 2))
      if (tick !== next++) throw new Error(`${tick} after ${next - 2}`)
    if (next !== count) throw new Error(`the stream has ended after ${next}`)
  },
  async leave(proxy) {
    const stream = await proxy.pages()
    await stream.next()
    unreadStreams.push(stream)
  },
  /**
   * Makes a call through a proxy that is garbage-collected before the reply arrives. Also drops a remote
   * object, and waits until the service releases it.
   */
  async forget(proxy, token, milliseconds) {
    const answer = connect().slowly(token, milliseconds)
    await (async () => (await proxy.lend()).use())()
    collectGarbage()
    await answer
    do {
      collectGarbage()
      // The service caches replies until later ones are acknowledged
      for (let each = 0; each < 200; each++) await proxy.made()
    } while ((await proxy.lent()) > 0)
  },
  /** Calls a daemon that replies with garbage, on a new connection each time. TOKEN is its address. */
  async any(_, garbage, rounds) {
    for (let round = 0; round < rounds; round++) {
      await using com = new Context({ timeout: 200, patience: 50, connectTimeout: 1000 })
      const proxy = com.connect<{ any(): Promise<unknown> }>(garbage, 'com.foo.any')
      for (const each of await Promise.allSettled([proxy.any(), proxy.any()]))
        if (each.status === 'rejected' && !(each.reason instanceof RemoteError)) throw each.reason
    }
  },
}

function connect(who: string = 'patient'): Remote<Faults> {
  return (clients.get(who) as Context).connect<Faults>(address, 'com.foo.faults')
}

async function runCommand(line: string): Promise<void> {
  const [who, method = '', token = '', number] = line.split(' ')
  try {
    await tasks[method]?.(connect(who), token, Number(number))
    console.log(`${token} ok`)
  } catch (error) {
    console.log(`${token} ${(error as Error).name}`)
  }
}

console.log('ready')
for await (const line of createInterface({ input: process.stdin })) void runCommand(line)
