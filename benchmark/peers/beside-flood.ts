// Two processes with two connections, one flooded and one for round trips: `beside-flood.ts LIBRARY SIZE MECHANISM
// [MILLISECONDS FLOOD_ENDPOINT ECHO_ENDPOINT]`. With endpoints, it is the client, and prints a sample as JSON.

import type * as Czmq from 'czmq'
import { median } from '../method/compare.ts'
import { connect, type Library, request, startEcho } from '../ordinary/programs.ts'
import { CURVE_OPTIONS } from './curve-keys.ts'

const [name = '', size, mechanism, duration, floodEndpoint = '', echoEndpoint = ''] = process.argv.slice(2)
const zmq = (await import(name)) as Library
const options = mechanism === 'curve' ? CURVE_OPTIONS : { server: {}, client: {} }

async function serve(): Promise<void> {
  const pull = new zmq.Pull(options.server)
  await pull.bind('tcp://127.0.0.1:*')
  console.log(pull.lastEndpoint, await startEcho(new zmq.Reply()))
  for await (const _ of pull);
}

async function flood(push: Czmq.Push): Promise<never> {
  const data = Buffer.alloc(Number(size), 1)
  for (;;) await push.send(data)
}

async function timeRoundTrips(socket: Czmq.Request): Promise<number[]> {
  const times: number[] = []
  for (const end = performance.now() + Number(duration); performance.now() < end;) {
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
  console.log(JSON.stringify({ median: median(await timeRoundTrips(socket)) }))
}
