// Scenarios that create sockets and contexts, and either close or drop them.

import { readdirSync } from 'node:fs'
import { setImmediate as turn, setTimeout as wait } from 'node:timers/promises'
import * as czmq from 'czmq'
import { Context, Dealer, Pull, Push, Router, zctx, zmq, zpoller, zsock, zsocket } from 'czmq'

/** @typedef {import('../scenarios.mjs').Scenario} Scenario */

const TYPES = [
  'Pair',
  'Publisher',
  'Subscriber',
  'Request',
  'Reply',
  'Dealer',
  'Router',
  'Pull',
  'Push',
  'XPublisher',
  'XSubscriber',
  'Stream',
]
const CLASSES = /** @type {(new (options?: object) => import('czmq').Socket)[]} */ (
  TYPES.map((name) => Reflect.get(czmq, name))
)

let dropped = 0

/** Occasionally waits until the dropped sockets are closed, because a context holds only about a thousand. */
async function collect() {
  dropped += 1
  if (dropped % 10 !== 0) return turn()
  for (let count = 0; count < 3; count++) {
    globalThis.gc?.()
    await turn()
  }
}

/**
 * Waits for free socket slots. A closed socket keeps its slot, one of about a thousand, until libzmq has
 * destroyed it. On a busy machine, that is slower than new sockets are closed.
 */
async function room() {
  do await wait(1)
  while (readdirSync('/proc/self/fd').length > 500)
}

/** @param {string} address @param {object} [options] */
function some(address, options) {
  return CLASSES.map((Class, index) => {
    const socket = new Class({ linger: 0, ...options })
    if (index % 3 === 0) socket.bindSync('tcp://127.0.0.1:*')
    else socket.connect(address)
    return socket
  })
}

/**
 * Runs a scenario with a server that is used regularly. A socket notices disconnects only while it is used,
 * and would otherwise keep the state of its former peers.
 *
 * @param {(address: string) => unknown} make
 * @returns {Promise<Scenario>}
 */
async function withServer(make) {
  const router = new Router()
  const address = await router.bind('tcp://127.0.0.1:*')
  const step = async () => {
    await make(address)
    while (router.tryReceive());
  }
  return { step, end: () => router.close() }
}

/** @param {string} address */
function contextWithSockets(address) {
  const context = new Context()
  some(address, { context })
  return context
}

/** @param {string} address */
function namespaceSockets(address) {
  const context = zctx.new()
  const sockets = [zmq.PUSH, zmq.DEALER, zmq.SUB].map((type) => zsocket.new(context, type))
  for (const each of sockets) zsocket.connect(each, address)
  zpoller.new(...sockets)
  return [context, zsock.newDealer(`>${address}`)]
}

/**
 * Restarts a server repeatedly while its clients reconnect.
 *
 * @returns {Promise<Scenario>}
 */
async function reconnects() {
  const clients = Array.from(
    { length: 20 },
    () => new Dealer({ reconnectInterval: 1, linger: 0, sendHighWaterMark: 10 }),
  )
  const first = new Router({ linger: 0 })
  const address = await first.bind('tcp://127.0.0.1:*')
  first.close()
  for (const each of clients) each.connect(address)
  const step = async () => {
    const router = new Router({ linger: 0 })
    await bindAgain(router, address)
    // Messages that a client has passed to the previous connection are lost
    do for (const each of clients) each.trySend('here')
    while (!(await router.receive({ timeout: 200 }).catch(() => null)))
    router.close()
    await wait(5)
  }
  return { step, end: () => clients.forEach((each) => void each.close()) }
}

/**
 * Retries the bind, because libzmq closes the previous listener in the background.
 *
 * @param {Router} router
 * @param {string} address
 */
async function bindAgain(router, address) {
  for (;;) {
    try {
      return await router.bind(address)
    } catch (error) {
      if (/** @type {{ code?: string }} */ (error).code !== 'EADDRINUSE') throw error
      await wait(1)
    }
  }
}

/** Events of sockets, read and unread. @returns {Promise<Scenario>} */
async function observed() {
  const step = async () => {
    for (let index = 0; index < 5; index++) {
      const [pull, push] = [new Pull(), new Push({ linger: 0 })]
      const accepted = new Promise((resolve) => pull.events.on('accept', resolve))
      void push.events
      push.connect(await pull.bind('tcp://127.0.0.1:*'))
      await accepted
      pull.close()
      push.close()
    }
  }
  return { step }
}

/** @type {Record<string, () => Scenario | Promise<Scenario>>} */
export const scenarios = {
  'sockets-closed': () =>
    withServer((address) => {
      for (const each of some(address)) each.close()
      return room()
    }),
  'sockets-dropped': () =>
    withServer((address) => {
      some(address)
      return collect()
    }),
  'contexts-closed': () => withServer((address) => contextWithSockets(address).close()),
  'contexts-dropped': () =>
    withServer((address) => {
      contextWithSockets(address)
      return collect()
    }),
  'namespaces-closed': () =>
    withServer((address) => {
      for (const each of namespaceSockets(address)) each.destroy()
      return collect()
    }),
  'namespaces-dropped': () =>
    withServer((address) => {
      namespaceSockets(address)
      return collect()
    }),
  reconnects,
  observed,
}
