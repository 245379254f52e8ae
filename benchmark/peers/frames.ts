/** The same as `frames.c`, with the namespaces: `frames.ts zstr|zframe|zmsg|walk`. */
import type { Zmsg } from 'czmq'
import { check, serveTurns } from '../method/turns.ts'

const [kind = ''] = process.argv.slice(2)
const { zctx, zframe, zmq, zmsg, zsocket, zstr }: typeof import('czmq') = await import(
  process.env.CZMQ_ENTRY ?? 'czmq'
)

const context = zctx.new()
const receiver = zsocket.new(context, zmq.PULL)
const sender = zsocket.new(context, zmq.PUSH)
zsocket.bind(receiver, 'inproc://benchmark')
zsocket.connect(sender, 'inproc://benchmark')
const data = Buffer.alloc(32, 'x')
const text = data.toString()

function received<Value>(value: Value | null): Value {
  if (value === null) throw new Error('nothing was received')
  return value
}

function transferMessage(): Zmsg {
  const message = zmsg.new()
  for (let part = 0; part < 3; part++) zmsg.addmem(message, data)
  zmsg.send(message, sender)
  return received(zmsg.recv(receiver))
}

const transfers: Record<string, () => void> = {
  zstr: () => {
    zstr.send(sender, text)
    received(zstr.recv(receiver))
  },
  zframe: () => {
    zframe.send(zframe.new(data), sender)
    zframe.destroy(received(zframe.recv(receiver)))
  },
  zmsg: () => zmsg.destroy(transferMessage()),
  walk: () => {
    const message = transferMessage()
    let size = 0
    for (let frame = zmsg.first(message); frame; frame = zmsg.next(message)) size += zframe.size(frame)
    check(size, 3 * data.length)
    zmsg.destroy(message)
  },
}

const transfer = transfers[kind]
if (!transfer) throw new Error(`Unknown class: ${kind}`)
await serveTurns((count) => {
  for (let done = 0; done < count; done++) transfer()
})
zctx.destroy(context)
