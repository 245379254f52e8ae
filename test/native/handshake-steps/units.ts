import type { Setup } from './scope.ts'

/** The size of each frame of a message. It tells encrypted frames from heartbeats, which are smaller. */
export const FRAME_BYTES = 32

const GREETING_BYTES = 64
const CURVE_OVERHEAD_BYTES = 33

/** A part of a stream: the greeting, a command such as `HELLO`, or a counted frame such as `frame2` or `heartbeat1`. */
export interface Unit {
  readonly name: string
  readonly start: number
  readonly body: Buffer
}

interface Frame {
  readonly body: Buffer
  readonly end: number
}

/** Divides one direction of a connection into units. */
export class UnitReader {
  readonly #setup: Setup
  readonly #counts = { frame: 0, heartbeat: 0 }
  #next = 0

  constructor(setup: Setup) {
    this.#setup = setup
  }

  /** Returns the new units in `bytes`, the whole stream so far. libzmq writes each of these small frames at once. */
  read(bytes: Buffer): Unit[] {
    const isWebSocket = this.#setup.transport === 'ws'
    const units: Unit[] = []
    if (this.#next === 0) {
      units.push({ name: 'greeting', start: 0, body: bytes })
      this.#next = isWebSocket ? bytes.indexOf('\r\n\r\n') + 4 : GREETING_BYTES
    }
    while (this.#next < bytes.length) {
      const { body, end } = (isWebSocket ? readWebSocketFrame : readZmtpFrame)(bytes, this.#next)
      units.push({ name: this.#name(body), start: this.#next, body })
      this.#next = end
    }
    return units
  }

  #name(body: Buffer): string {
    const text = body.toString('latin1', 1, 9)
    // With PLAIN, libzmq spells ERROR with one byte less
    if (/^E?RROR/.test(text)) return 'ERROR'
    const command = /^(HELLO|WELCOME|INITIATE|READY)/.exec(text)
    if (command) return command[0]
    const overhead = this.#setup.mechanism === 'CURVE' ? CURVE_OVERHEAD_BYTES : 0
    const kind = body.length === FRAME_BYTES + overhead ? 'frame' : 'heartbeat'
    return `${kind}${++this.#counts[kind]}`
  }
}

function readZmtpFrame(bytes: Buffer, start: number): Frame {
  const isLong = (bytes.readUInt8(start) & 2) !== 0
  const bodyStart = start + (isLong ? 9 : 2)
  const end = bodyStart + (isLong ? bytes.readUInt32BE(start + 5) : bytes.readUInt8(start + 1))
  return { body: bytes.subarray(bodyStart, end), end }
}

function readWebSocketFrame(bytes: Buffer, start: number): Frame {
  const second = bytes.readUInt8(start + 1)
  const [isMasked, isLong] = [second >= 128, second % 128 === 126]
  const maskStart = start + (isLong ? 4 : 2)
  const payloadStart = maskStart + (isMasked ? 4 : 0)
  const end = payloadStart + (isLong ? bytes.readUInt16BE(start + 2) : second % 128)
  const payload = bytes
    .subarray(payloadStart, end)
    .map((byte, index) => (isMasked ? byte ^ bytes.readUInt8(maskStart + (index % 4)) : byte))
  // The first byte has ZeroMQ's flags
  return { body: Buffer.from(payload.subarray(1)), end }
}
