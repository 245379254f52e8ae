/**
 * A worker that calls operations on what another thread has sent it. It says by a socket that it is done, so that the other
 * thread can wait in a poll meanwhile.
 */
import { type MessagePort, workerData } from 'node:worker_threads'
import { type Pointer, zctx, zmq, zsocket, zstr } from '../../../src/index.ts'
import { ANYTHING } from './arguments.ts'
import { anything } from './hostile.ts'
import { onObject } from './lifecycle.ts'
import { useUdpPort } from './objects.ts'
import { tried } from './plan.ts'
import { endCostly, Scene } from './scene.ts'

/** What the worker is told at first. */
export interface Beginning {
  readonly seed: number
  readonly only: string | undefined
  readonly udpPort: number
  readonly port: MessagePort
  /** Of a 0MQ context that both have, and where it is waited for an answer. */
  readonly context: Pointer
  readonly endpoint: string
}

/** A call: of an operation, on the object in this place, where -1 is the receiver. */
export interface Request {
  readonly index: number
  readonly position: number
  readonly object: unknown
}

/** What was wrong, and how the operation ended. */
export interface Answer {
  readonly complaints: readonly string[]
  readonly outcome: Scene['outcome']
}

const { seed, only, udpPort, port, context, endpoint } = workerData as Beginning
useUdpPort(udpPort)
const all = tried(only)
const values = anything(seed, ANYTHING)
const shared = zctx.shadowZmqCtx(context)
const done = zsocket.new(shared, zmq.PUSH)
zsocket.connect(done, endpoint)

async function answer({ index, position, object }: Request): Promise<void> {
  const operation = all[index]
  const scene = new Scene(values, () => undefined)
  if (operation) onObject(scene, index, operation, position)(object)
  const complaints = await scene.end()
  port.postMessage({ complaints, outcome: scene.outcome } satisfies Answer)
  zstr.send(done, '')
}

port.on('message', (request: Request | null) => {
  if (request) return void answer(request)
  endCostly()
  port.close()
  zctx.destroy(shared)
})
