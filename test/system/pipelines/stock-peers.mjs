// The peers of zeromq.js. stock-peers.ts has the protocol.

import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { Dealer, Pair, Pull } from 'zeromq'

/** @typedef {{ id: number, type: 'Pull' | 'Pair' | 'Dealer', address: string, connects: boolean, size: number, step: number, pause: number }} Order */

/** @type {Map<number, Pull | Pair | Dealer>} */
const sockets = new Map()

/** @param {Order} order */
async function serve({ id, type, address, connects, size, step, pause }) {
  const options = { linger: 0, receiveHighWaterMark: 1, receiveBufferSize: 65_536 }
  const socket = new { Pull, Pair, Dealer }[type](options)
  sockets.set(id, socket)
  if (connects) socket.connect(address)
  else await socket.bind(address)

  let read = 0
  for await (const [frame] of socket) {
    console.log(id, frame?.length === size ? Number(frame) : 'damaged')
    if (!(socket instanceof Pull) && socket.writable) await socket.send('reply').catch(() => undefined)
    if (pause > 0 && ++read % step === 0) await sleep(pause)
  }
}

for await (const line of createInterface(process.stdin)) {
  const order = JSON.parse(line)
  if (order.type) void serve(order)
  else {
    sockets.get(order.id)?.close()
    sockets.delete(order.id)
  }
}
process.exit()
