/**
 * The same as `throughput.c`, with czmq's namespaces (`zstr`, `zframe`) or raw functions (`raw`):
 * `namespaces.ts zstr|zframe|raw pull|push SIZE PARTS ENDPOINT`. `zstr` and `raw` support only one
 * part.
 */
import { serveTurns } from '../method/turns.ts'

const { C, zctx, zframe, zmq, zsocket, zstr }: typeof import('czmq') = await import(
  process.env.CZMQ_ENTRY ?? 'czmq'
)

const [api = '', direction, sizeText, partsText, endpoint = ''] = process.argv.slice(2)
const [size, parts] = [Number(sizeText), Number(partsText)]
const target = process.env.RECEIVE_INTO ? Buffer.alloc(size) : null
const context = zctx.new()
zctx.setLinger(context, -1)
const socket = zsocket.new(context, direction === 'pull' ? zmq.PULL : zmq.PUSH)

function receiveFrames(): void {
  for (let more = true; more;) {
    const frame = zframe.recv(socket)
    if (!frame) throw new Error('nothing was received')
    if (target) zframe.dataInto(frame, target)
    else zframe.data(frame)
    more = zframe.more(frame)
    zframe.destroy(frame)
  }
}

const { pointer } = socket
const text = 'x'.repeat(size)
const frame = zframe.new(Buffer.alloc(size))

function sendFrames(): void {
  for (let part = 1; part < parts; part++) zframe.send(frame, socket, zframe.REUSE | zframe.MORE)
  zframe.send(frame, socket, zframe.REUSE)
}

const receivers: Record<string, () => unknown> = {
  zstr: () => zstr.recv(socket),
  zframe: receiveFrames,
  raw: () => C.zstr_recv(pointer),
}
const senders: Record<string, () => unknown> = {
  zstr: () => zstr.send(socket, text),
  zframe: sendFrames,
  raw: () => C.zstr_send(pointer, text),
}
const work = (direction === 'pull' ? receivers : senders)[api]
if (!work) throw new Error(`Unknown API: ${api}`)
if (direction === 'pull') {
  zsocket.bind(socket, endpoint)
  console.log(zsocket.lastEndpoint(socket))
} else zsocket.connect(socket, endpoint)
await serveTurns((count) => {
  for (let done = 0; done < count; done++) work()
})
zframe.destroy(frame)
zctx.destroy(context)
