import { once } from 'node:events'
import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads'
import { type AnySocket, type Pointer, zctx, zmq, zpoller, zsocket, zstr } from '../../../src/index.ts'
import type { Answer, Request, WorkerSetup } from './other-thread.ts'

/** A second thread that receives objects from this one while this one waits. */

/** Milliseconds after which a call in the other thread counts as hung. */
const DEADLINE_MS = 30_000

export class OtherThread {
  readonly #port
  readonly #ended: Promise<unknown>
  readonly #context = zctx.new()
  /** Receives a message when the other thread is done. */
  readonly #done = zsocket.new(this.#context, zmq.PULL)

  constructor(given: Pick<WorkerSetup, 'seed' | 'only' | 'udpPort'>) {
    const { port1, port2 } = new MessageChannel()
    this.#port = port1
    const endpoint = 'inproc://other-thread'
    zsocket.bind(this.#done, endpoint)
    const context = zctx.underlying(this.#context) as Pointer
    const workerData: WorkerSetup = { ...given, port: port2, context, endpoint }
    const worker = new Worker(new URL('./other-thread.js', import.meta.url), {
      workerData,
      transferList: [port2],
    })
    this.#ended = once(worker, 'exit')
  }

  /**
   * Calls an operation in the other thread on an object of this one. This thread polls meanwhile, including
   * that object if it is a socket. Returns null if the object cannot be sent.
   */
  call(request: Request, polled: AnySocket | null): Answer | null {
    try {
      this.#port.postMessage(request)
    } catch {
      return null
    }
    const poller = zpoller.new(this.#done)
    if (polled) zpoller.add(poller, polled)
    try {
      if (zpoller.wait(poller, DEADLINE_MS) !== this.#done)
        throw new Error('the other thread does not answer')
      zstr.recv(this.#done)
    } finally {
      zpoller.destroy(poller)
    }
    return receiveMessageOnPort(this.#port)?.message as Answer
  }

  /** Stops the thread, and waits until it has exited. */
  async end(): Promise<void> {
    this.#port.postMessage(null)
    await this.#ended
    zctx.destroy(this.#context)
  }
}
