// Two processes with two connections, one flooded and one for round trips: `beside-flood.ts LIBRARY SIZE MECHANISM
// [MILLISECONDS FLOOD_ENDPOINT ECHO_ENDPOINT]`. With endpoints, it is the client, and prints a sample as JSON.

import { setTimeout } from 'node:timers/promises'
import type * as Czmq from 'czmq'
import { median } from '../method/compare.ts'
import { connect, type Library, request, startEcho } from '../ordinary/programs.ts'
import { CURVE_OPTIONS } from './curve-keys.ts'

/** Without a pause, the median would describe only the moments in which the flood stalls. */
const PAUSE_MS = 10

const [name = '', size, mechanism, duration, floodEndpoint = '', echoEndpoint = ''] = process.argv.slice(2)
const zmq = (await import(name)) as Library
const options = mechanism === 'curve' ? CURVE_OPTIONS : { server: {}, client: {} }
let sent = 0

async function serve(): Promise<void> {
  const pull = new zmq.Pull(options.server)
  await pull.bind('tcp://127.0.0.1:*')
  console.log(pull.lastEndpoint, await startEcho(new zmq.Reply()))
  for await (const _ of pull);
}

async function flood(push: Czmq.Push): Promise<never> {
  const data = Buffer.alloc(Number(size), 1)
  for (; ; sent++) await push.send(data)
}

async function timeRoundTrips(socket: Czmq.Request): Promise<number[]> {
  const times: number[] = []
  for (const end = performance.now() + Number(duration); performance.now() < end;) {
    await setTimeout(PAUSE_MS)
    const start = performance.now()
    await request(zmq, socket)
    times.push(performance.now() - start)
  }
  return times
}

if (duration === undefined) await serve()
else {
  void flood(connect(new zmq.Push(options.client), floodEndpoint))
  const socket = connect(new zmq.Request(), echoEndpoint)
  // The first series is the warm-up
  await timeRoundTrips(socket)
  sent = 0
  const start = performance.now()
  const times = await timeRoundTrips(socket)
  const rate = (1000 * sent) / (performance.now() - start)
  console.log(JSON.stringify({ median: median(times), max: Math.max(...times), rate }))
}
