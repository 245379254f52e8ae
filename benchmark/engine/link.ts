// A link to a NATS server that can be long or narrow, and that records what crosses it.

import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { pipeline, Transform } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'

type Direction = 'toBackend' | 'toClient'

const PIECE_BYTES = 16_384

export interface LinkShape {
  roundTripMs?: number
  /** The rate in each direction. The link buffers any amount of data. */
  bytesPerSecond?: number
}

export interface Link extends Disposable {
  servers: string
  /** The subject of each message that clients have sent. */
  readonly subjects: string[]
  largestResponseBytes: number
  /** The length of the longest chain of requests, each sent after the response to the previous one. */
  roundTrips: number
  /** Responses are held back until this promise resolves. */
  gate: Promise<unknown> | null
}

export async function openLink(servers: string, shape: LinkShape = {}): Promise<Link> {
  const relay = createServer({ noDelay: true }).listen(0, '127.0.0.1')
  await once(relay, 'listening')
  const link: Link = {
    servers: `127.0.0.1:${(relay.address() as AddressInfo).port}`,
    subjects: [],
    largestResponseBytes: 0,
    roundTrips: 0,
    gate: null,
    [Symbol.dispose]: () => void relay.close(),
  }
  const server = { roundTrips: 0 }
  relay.on('connection', (client) => {
    const backend = connect({ host: '127.0.0.1', port: Number(servers.split(':')[1]), noDelay: true })
    pipeline(client, carry({ link, server }, 'toBackend', shape), backend, () => client.destroy())
    pipeline(backend, carry({ link, server }, 'toClient', shape), client, () => backend.destroy())
  })
  return link
}

function carry(
  { link, server }: { link: Link; server: { roundTrips: number } },
  direction: Direction,
  shape: LinkShape,
): Transform {
  const { roundTripMs = 0, bytesPerSecond = Number.POSITIVE_INFINITY } = shape
  const parse = createParser((subject, bytes) => {
    if (direction === 'toBackend') link.subjects.push(subject)
    else link.largestResponseBytes = Math.max(link.largestResponseBytes, bytes)
  })
  let freeAt = 0
  let delivered = Promise.resolve()
  return new Transform({
    transform(chunk: Buffer, _encoding, done) {
      parse(chunk)
      const [receiver, roundTrips] =
        direction === 'toBackend' ? [server, link.roundTrips + 1] : [link, server.roundTrips]
      for (let start = 0; start < chunk.length; start += PIECE_BYTES) {
        const piece = chunk.subarray(start, start + PIECE_BYTES)
        freeAt = Math.max(freeAt, performance.now()) + (1000 * piece.length) / bytesPerSecond
        const arrival = freeAt + roundTripMs / 2
        delivered = delivered.then(async () => {
          if (direction === 'toClient') await link.gate
          const waitMs = arrival - performance.now()
          if (waitMs > 0) await delay(waitMs)
          receiver.roundTrips = roundTrips
          this.push(piece)
        })
      }
      done()
    },
    flush: (done) => void delivered.then(() => done()),
  })
}

/** Returns a function that finds the messages in successive chunks of the NATS protocol. */
function createParser(onMessage: (subject: string, bytes: number) => void): (chunk: Buffer) => void {
  let [line, offset] = ['', 0]
  return (chunk) => {
    for (let end = chunk.indexOf('\n', offset); end >= 0; end = chunk.indexOf('\n', offset)) {
      const [, subject, bytes] =
        /^H?(?:MSG|PUB) (\S+).* (\d+)\r$/.exec(line + chunk.toString('latin1', offset, end)) ?? []
      if (subject !== undefined) onMessage(subject, Number(bytes))
      line = ''
      offset = end + 1 + (subject === undefined ? 0 : Number(bytes) + 2)
    }
    line += chunk.toString('latin1', offset)
    offset = Math.max(0, offset - chunk.length)
  }
}
