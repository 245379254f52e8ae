// Measures the memory that malloc has handed out, after streams between two sockets: `backlog-memory.ts SCENARIO
// SIZE`. Prints a number of bytes. It needs glibc.

import koffi from 'koffi'
import { zctx, zframe, zmq, zsocket } from '../../../src/index.ts'
import { until } from '../../helpers/until.ts'

const BACKLOG = 1000
const MALLINFO_FIELDS = 'arena ordblks smblks hblks hblkhd usmblks fsmblks uordblks fordblks keepcost'

const [scenario, size] = process.argv.slice(2)
const mallinfo = koffi.struct(Object.fromEntries(MALLINFO_FIELDS.split(' ').map((name) => [name, 'size_t'])))
const readMallinfo = koffi.load(null).func('mallinfo2', mallinfo, [])

const context = zctx.new()
const pull = zsocket.new(context, zmq.PULL)
const push = zsocket.new(context, zmq.PUSH)
zsocket.connect(push, `tcp://127.0.0.1:${zsocket.bind(pull, 'tcp://127.0.0.1:0')}`)
const template = zframe.new(Buffer.alloc(Number(size), 1))

function readAllocatedBytes(): number {
  const { uordblks, hblkhd } = readMallinfo() as { uordblks: number; hblkhd: number }
  return Number(uordblks) + Number(hblkhd)
}

/** Sends a backlog, and returns all its frames. */
function transfer(count: number): ReturnType<typeof zframe.recv>[] {
  for (let index = 0; index < count; index++) zframe.send(template, push, zframe.REUSE)
  return Array.from({ length: count }, () => zframe.recv(pull))
}

function destroyAll(frames: ReturnType<typeof transfer>): void {
  for (const frame of frames) zframe.destroy(frame)
}

/** Resolves when the pool has freed its blocks, with the bytes that it has kept after a backlog. */
async function measurePool(): Promise<number> {
  destroyAll(transfer(1))
  const before = readAllocatedBytes()
  let pooled = 0
  // A stalled process may miss the time in which the pool is held
  await until(() => {
    destroyAll(transfer(BACKLOG))
    pooled = readAllocatedBytes() - before
    return pooled > 6 * 2 ** 20
  })
  await until(() => readAllocatedBytes() - before < 2 * 2 ** 20, { interval: 100 })
  return pooled
}

/** Keeps one frame in a thousand, and returns the bytes that each of them holds. */
async function measureKeptFrames(): Promise<number> {
  const kept = Array.from({ length: 100 }, () => {
    const frames = transfer(BACKLOG)
    const [frame = null] = frames.splice(BACKLOG / 2, 1)
    destroyAll(frames)
    return frame
  })

  // The pool ends with the I/O thread, and the frames outlive both
  zctx.destroy(context)
  const before = readAllocatedBytes()
  destroyAll(kept)
  return (before - readAllocatedBytes()) / kept.length
}

console.log(await (scenario === 'pool' ? measurePool() : measureKeptFrames()))
zframe.destroy(template)
zctx.destroy(context)
