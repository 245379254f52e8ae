import assert from 'node:assert/strict'
import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { DONE_INDEX, waitForReply } from '../../../src/raw/zap/agent.ts'

/** A worker that sends spurious wake-ups, and sets the reply only when it gets a message. */
const WAKER = `
const { parentPort, workerData: reply } = require('node:worker_threads')
let done = false
parentPort.once('message', () => { done = true })
parentPort.postMessage('ready')
const timer = setInterval(() => {
  if (done) Atomics.store(reply, ${DONE_INDEX}, 1)
  Atomics.notify(reply, ${DONE_INDEX})
  if (done) clearInterval(timer)
}, 1)`

describe('a wait for the authentication thread', () => {
  it('ignores a late wake-up for an earlier reply', async () => {
    const reply = new Int32Array(new SharedArrayBuffer(8))
    const worker = new Worker(WAKER, { eval: true, workerData: reply })
    await once(worker, 'message')
    for (let count = 0; count < 20; count++) assert.equal(waitForReply(reply, 10), false)
    worker.postMessage('go on')
    const deadline = performance.now() + 60_000
    while (!waitForReply(reply, 10)) assert.ok(performance.now() < deadline)
    await once(worker, 'exit')
  })
})
