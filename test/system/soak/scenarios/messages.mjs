// Scenarios with messages of all sizes, and all ways to send and receive them.

import { Pair, Pull, Push, zchunk, zconfig, zctx, zframe, zmq, zmsg, zsocket, zstr, zuuid } from 'czmq'

/** @typedef {import('../scenarios.mjs').Scenario} Scenario */

const MAX_FRAME_BYTES = 8 * 2 ** 20
const SMALL_FRAME = Buffer.alloc(2 ** 16, 'x')

/** Returns a random size from 1 B to 8 MiB, with every order of magnitude equally likely. */
function anySize() {
  return Math.floor(2 ** (Math.random() * Math.log2(MAX_FRAME_BYTES + 1)))
}

/** @param {number} most */
function message(most) {
  const size = Math.min(anySize(), most)
  if (size > SMALL_FRAME.length) return Buffer.alloc(size, 1)
  const frame = SMALL_FRAME.subarray(0, size)
  return size % 3 ? frame : [frame, String(size), '']
}

/** @param {string} address */
async function pairs(address) {
  const sender = new Pair({ sendHighWaterMark: 0 })
  const receiver = new Pair({ receiveHighWaterMark: 0 })
  sender.connect(await receiver.bind(address))
  return { sender, receiver }
}

/** @param {Pair} receiver @param {number} count */
async function byIteration(receiver, count) {
  let left = count
  for await (const _message of receiver) if (--left === 0) break
}

/** @param {Pair} receiver @param {number} count */
async function byBatches(receiver, count) {
  for (let left = count; left > 0;) left -= (await receiver.receiveMany(left)).length
}

/** @param {Pair} receiver @param {number} count */
async function oneByOne(receiver, count) {
  for (let left = count; left > 0; left--) await receiver.receive({ timeout: 30_000 })
}

const room = Buffer.alloc(MAX_FRAME_BYTES)

/** @param {Pair} receiver @param {number} count */
async function intoMemory(receiver, count) {
  for (let left = count; left > 0; left--) await receiver.receiveInto(room).catch(allowParts)
}

/**
 * Ignores the error for a multipart message, which does not fit into one buffer.
 *
 * @param {{ code?: string }} error
 */
function allowParts(error) {
  if (error.code !== 'EMSGSIZE') throw error
}

const ways = [byIteration, byBatches, oneByOne, intoMemory]

/** @param {string} address @returns {Promise<Scenario>} */
async function traffic(address) {
  const { sender, receiver } = await pairs(address)
  return {
    step: async (round) => {
      const way = ways[round % ways.length] ?? byBatches
      const count = 60
      const all = Array.from({ length: count }, (_, index) =>
        message(index % 20 ? SMALL_FRAME.length : MAX_FRAME_BYTES),
      )
      await Promise.all([way(receiver, count), sender.sendMany(all)])
    },
    end: () => {
      sender.close()
      receiver.close()
    },
  }
}

/** @returns {Scenario} */
function namespaces() {
  const context = zctx.new()
  const sender = zsocket.new(context, zmq.PAIR)
  const receiver = zsocket.new(context, zmq.PAIR)
  zsocket.bind(receiver, 'inproc://soak')
  zsocket.connect(sender, 'inproc://soak')
  const step = () => {
    for (let index = 0; index < 20; index++) {
      zstr.send(sender, 'text')
      zstr.recv(receiver)
      zframe.send(zframe.new(Buffer.alloc(Math.min(anySize(), 2 ** 20))), sender, 0)
      zframe.recv(receiver)?.destroy()
      const made = zmsg.new()
      zmsg.addstr(made, 'one')
      zmsg.append(made, zframe.from('two'))
      zmsg.send(made, sender)
      const found = zmsg.recv(receiver)
      if (found) zmsg.popstr(found)
      found?.destroy()
    }
    values()
  }
  return { step, end: () => zctx.destroy(context) }
}

function values() {
  const tree = zconfig.strLoad('server\n    port = 5555\n')
  zconfig.get(tree, '/server/port')
  tree.destroy()
  const chunk = zchunk.new(SMALL_FRAME)
  zchunk.digest(chunk)
  chunk.destroy()
  zuuid.new().destroy()
}

/**
 * Calls that end without a message, some of which share one signal.
 *
 * @returns {Promise<Scenario>}
 */
async function aborted() {
  const [pull, push] = [new Pull(), new Push({ sendHighWaterMark: 1, linger: 0 })]
  await pull.bind('tcp://127.0.0.1:*')
  const lasting = new AbortController()
  /** @param {Promise<unknown>} call */
  const fails = async (call) => {
    const outcome = await call.then(
      () => 'success',
      () => 'failure',
    )
    if (outcome !== 'failure') throw new Error('a call was to end without a message')
  }
  const step = async () => {
    const controller = new AbortController()
    const { signal } = lasting
    const calls = Array.from({ length: 50 }, (_, index) =>
      fails(
        index % 2
          ? pull.receive({ signal: controller.signal })
          : push.send('x', { signal: controller.signal }),
      ),
    )
    for (let index = 0; index < 20; index++) calls.push(fails(pull.receive({ signal, timeout: index % 3 })))
    controller.abort()
    await Promise.all(calls)
    await fails(pull.receive({ signal: AbortSignal.abort() }))
  }
  return {
    step,
    end: () => {
      pull.close()
      push.close()
    },
  }
}

/** @type {Record<string, () => Scenario | Promise<Scenario>>} */
export const scenarios = {
  messages: () => traffic('tcp://127.0.0.1:*'),
  'messages-inproc': () => traffic('inproc://soak'),
  namespaces,
  'aborted-calls': aborted,
}
