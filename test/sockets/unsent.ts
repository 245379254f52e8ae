// Runs senders that end while JavaScript still holds some of their messages.

import assert from 'node:assert/strict'
import { type Dealer, Pull } from '../../src/index.ts'
import { type Outcome, runCode } from '../helpers/child.ts'
import { matchLoss } from '../helpers/losses.ts'
import { freePort } from '../helpers/port.ts'

const COUNT = 2500
const LONG_BATCH = 1_000_000
const UNSENT_LINE = matchLoss('their socket was closed before')

/** The program has `address`, and `lines`: more messages than the default high-water mark. */
function run(address: string, code: string, onOutput: () => void = () => undefined): Promise<Outcome> {
  return runCode(
    `import { writeSync } from 'node:fs'
    import { Dealer, Push, toWritable, writableStream, zctx, zmq, zsocket } from '$src/index.ts'
    import * as v5 from '$src/v5-compat.ts'
    const address = '${address}'
    const lines = Array.from({ length: ${COUNT} }, (_, index) => String(index))
    const ready = () => writeSync(1, 'ready')
    ${code}`,
    { onOutput },
  )
}

/** A test whose receiver starts only when the program calls `ready`, and must get all lines in order. */
export function delivers(code: string, Receiver: typeof Pull | typeof Dealer = Pull): () => Promise<void> {
  return async () => {
    const address = `tcp://127.0.0.1:${await freePort('tcp')}`
    using receiver = new Receiver({ receiveTimeout: 90_000 })
    const outcome = run(address, code, () => receiver.bindSync(address))
    const [{ code: exitCode, stderr }] = await Promise.all([outcome, receiveLines(receiver)])
    assert.equal(exitCode, 0, stderr)
    assert.doesNotMatch(stderr, /discarded/i)
  }
}

async function receiveLines(receiver: Pull | Dealer): Promise<void> {
  for (let index = 0; index < COUNT; index++) assert.equal(String(await receiver.receive()), String(index))
}

/** A test whose program has no peer, or a `Pull` that takes everything. */
export function ends(expected: 'fails' | 'reports' | 'is silent', code: string): () => Promise<void> {
  return async () => {
    using receiver = new Pull({ receiveHighWaterMark: 0 })
    const { code: exitCode, stderr } = await run(await receiver.bind('tcp://127.0.0.1:*'), code)
    assert.equal(exitCode, expected === 'fails' ? 1 : 0, stderr)
    assert.match(stderr.replaceAll(/^czmq: waiting.*\n/gm, ''), expected === 'is silent' ? /^$/ : UNSENT_LINE)
  }
}

/** A test whose program runs `stop` early in a long `sendMany`. Its receiver must get only the queued messages. */
export function stopsBatch(expectedCode: number, stop: string): () => Promise<void> {
  return async () => {
    using receiver = new Pull({ senders: 1 })
    const code = `const push = new Push(); push.connect(address); await push.waitForPeers(1)
      void push.sendMany(Array(${LONG_BATCH}).fill('task'))
      ${stop}`
    let received = 0
    const receiving = receiver.consume((messages) => {
      received += messages.length
    })
    const [outcome] = await Promise.all([
      run(await receiver.bind('tcp://127.0.0.1:*'), code),
      assert.rejects(receiving, { code: 'ECONNRESET' }),
    ])
    assert.equal(outcome.code, expectedCode, outcome.stderr)
    assert.ok(received > 0 && received < LONG_BATCH / 2, `${received} tasks have arrived`)
  }
}
