// The DNS server of a program that `runInOwnNetwork` runs. It has its own thread, so it answers while the program
// blocks.

import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'

const HEADER_BYTES = 12
const TYPE_A = 1
/** The indexes in the shared state. */
const HOST = 0
const HELD = 1
/** Refers to the question's name, and has the type A, the class IN, no time to live, and four bytes of data. */
const RECORD_HEAD = [0xc0, HEADER_BYTES, 0, TYPE_A, 0, 1, 0, 0, 0, 0, 0, 4]

/** The host for which names do not exist. */
export const UNKNOWN = 0
/** The host for which queries wait until the next call of `answer`. */
export const SILENT = -1

export interface DnsServer {
  /** The names that were asked for. */
  readonly names: Set<string>
  /** The number of queries that wait because of {@link SILENT}. */
  readonly held: number
  /** Gives every name the address `127.0.0.host`. Names that begin with `slow` never get an answer. */
  answer(host: number): void
}

/** Starts a server that knows no name yet. It does not keep the process alive. */
export async function startDns(): Promise<DnsServer> {
  const state = new Int32Array(new SharedArrayBuffer(8))
  const worker = new Worker(new URL(import.meta.url), { workerData: { dnsState: state }, execArgv: [] })
  await once(worker, 'message')
  const names = new Set<string>()
  worker.on('message', (name: string) => names.add(name)).unref()
  const answer = (host: number): void => {
    Atomics.store(state, HOST, host)
    worker.postMessage('changed')
  }
  return {
    names,
    answer,
    get held() {
      return Atomics.load(state, HELD)
    },
  }
}

function serve(state: Int32Array): void {
  const server = createSocket('udp4').bind(53, '127.0.0.1', () => parentPort?.postMessage('ready'))
  const held: (() => void)[] = []
  server.on('message', (query, client) => {
    const { name, end } = readName(query)
    const reply = (): void => {
      const host = Atomics.load(state, HOST)
      if (host === SILENT) Atomics.store(state, HELD, held.push(reply))
      else server.send(createReply(query, end, host), client.port, client.address)
    }
    parentPort?.postMessage(name)
    if (!name.startsWith('slow')) reply()
  })
  parentPort?.on('message', () => {
    for (const reply of held.splice(0)) reply()
  })
}

/** Returns the question's name, and the offset after it. */
function readName(query: Buffer): { name: string; end: number } {
  const labels: string[] = []
  let offset = HEADER_BYTES
  for (let size = query.readUInt8(offset++); size > 0; size = query.readUInt8(offset++)) {
    labels.push(query.toString('latin1', offset, offset + size))
    offset += size
  }
  return { name: labels.join('.'), end: offset }
}

function createReply(query: Buffer, end: number, host: number): Buffer {
  const isFound = host !== UNKNOWN && query.readUInt16BE(end) === TYPE_A
  const flags = [0x81, host === UNKNOWN ? 0x83 : 0x80]
  const counts = [0, 1, 0, Number(isFound), 0, 0, 0, 0]
  const record = isFound ? [...RECORD_HEAD, 127, 0, 0, host] : []
  return Buffer.from([
    ...query.subarray(0, 2),
    ...flags,
    ...counts,
    ...query.subarray(HEADER_BYTES, end + 4),
    ...record,
  ])
}

const { dnsState } = (workerData ?? {}) as { dnsState?: Int32Array }
if (!isMainThread && dnsState) serve(dnsState)
