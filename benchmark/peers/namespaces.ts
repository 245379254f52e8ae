/**
 * The same as `throughput.c`, with czmq's namespaces (`zstr`, `zframe`) or raw functions (`raw`):
 * `namespaces.ts zstr|zframe|raw pull|push COUNT SIZE PARTS ENDPOINT`. `zstr` and `raw` support only one
 * part.
 */
import { readFileSync } from 'node:fs'

const { C, zctx, zframe, zmq, zsocket, zstr }: typeof import('czmq') = await import(
  process.env.CZMQ_ENTRY ?? 'czmq'
)

const [api = '', direction, countText, sizeText, partsText, endpoint = ''] = process.argv.slice(2)
const [count, size, parts] = [Number(countText), Number(sizeText), Number(partsText)]
const target = process.env.RECEIVE_INTO ? Buffer.alloc(size) : null
const context = zctx.new()
zctx.setLinger(context, -1)
const socket = zsocket.new(context, direction === 'pull' ? zmq.PULL : zmq.PUSH)

function pull(receive: () => unknown): void {
  zsocket.bind(socket, endpoint)
  console.log(zsocket.lastEndpoint(socket))
  let start = 0
  for (let received = 0; received < count; received++) {
    receive()
    if (received === 0) start = performance.now()
  }
  console.log((performance.now() - start) / 1000)
}

function push(send: () => unknown): void {
  zsocket.connect(socket, endpoint)
  for (let sent = 0; sent < count; sent++) send()
  readFileSync(0) // Stdin is closed when the receiver is done
}

function receiveFrames(): void {
  for (let more = true; more; ) {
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
if (direction === 'pull') pull(work)
else push(work)
zframe.destroy(frame)
zctx.destroy(context)
