import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import * as v5 from '../../../src/v5-compat.ts'
import { nextIteration, upTo } from '../ends.ts'
import { pickShape } from './ledger.ts'
import type { Script } from './script.ts'

type Schedule = (action: () => void) => unknown

const SCHEDULES: [Schedule, ...Schedule[]] = [(action) => action(), queueMicrotask, setImmediate]

/**
 * A client of `czmq/v5-compat` sends to a server, which echoes the messages unless it is a `pull` socket.
 * Both pause, resume and `read` at random. Every message must arrive, and every callback must be called once.
 */
export async function version5(script: Script): Promise<void> {
  const { random, ledger, log } = script
  const [serverType, clientType] = random.pick<[v5.SocketType, v5.SocketType]>(
    ['dealer', 'dealer'],
    ['pair', 'pair'],
    ['rep', 'req'],
    ['router', 'dealer'],
    ['router', 'req'],
    ['pull', 'push'],
  )
  const hwm = random.pick(20, 1000)
  const open = (type: v5.SocketType): v5.Socket => {
    const socket = script.closeAtEnd(v5.socket(type, { linger: 0 }))
    socket.setsockopt(v5.ZMQ_SNDHWM, hwm).setsockopt(v5.ZMQ_RCVHWM, hwm)
    if (type === 'router') socket.setsockopt(v5.ZMQ_ROUTER_MANDATORY, 1)
    return socket.on('error', (error: Error) => script.start(Promise.reject(error)))
  }
  const [server, client] = [open(serverType), open(clientType)]
  server.bindSync(random.pick('tcp://127.0.0.1:*', `inproc://${randomUUID()}`))
  client.connect(String(server.last_endpoint))
  log.push(`${clientType} to ${serverType} at ${server.last_endpoint}, high-water mark ${hwm}`)

  const scheduleReply = random.pick(...SCHEDULES)
  const handle = (socket: v5.Socket, frames: Buffer[]): void => {
    if (socket === client || serverType === 'pull') ledger.check('', frames)
    else scheduleReply(() => server.closed || server.send(frames))
  }
  const pauses = random.fork()
  for (const socket of [server, client]) {
    socket.on('message', (...frames: Buffer[]) => {
      handle(socket, frames)
      if (!pauses.chance(2)) return
      socket.pause()
      pauses.pick(...SCHEDULES)(() => socket.closed || socket.resume())
    })
  }

  const callbacks: Promise<void>[] = []
  const send = (): void => {
    // Version 5 would send null as text
    const frames = ledger.create('client', pickShape(random)).map((frame) => frame ?? '')
    if (random.chance(70)) return void client.send(frames)
    let calls = 0
    const called = new Promise<void>((resolve) => {
      client.send(frames, 0, (error) => resolve(assert.deepEqual([error ?? null, ++calls], [null, 1])))
    })
    callbacks.push(called)
  }
  for (const _ of upTo(14)) {
    const socket = random.pick(server, client)
    const action = random.pick('send', 'send', 'pause', 'resume', 'resume', 'read', 'yield', 'yield')
    log.push(`${socket.type}: ${action}`)
    if (action === 'send') upTo(random.pick(1, 3, 40, clientType === 'req' ? 40 : 600)).forEach(send)
    else if (action === 'yield') await nextIteration()
    else if (action !== 'read') socket[action]()
    else if (socket.type !== 'push') {
      const frames = socket.read()
      if (frames) handle(socket, frames)
    }
  }
  server.resume()
  client.resume()
  await Promise.all([ledger.allArrived(), ...callbacks])
}
