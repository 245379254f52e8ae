import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { encodeCommand } from '../../../../test/helpers/zmtp.ts'
import { portOf } from './cable.ts'
import { until } from './opened.ts'

/** Whether the peer of a local connection has read all that was written. Only for Linux. */
function isDrained({ writableLength, localPort = 0, remotePort = 0 }: Socket): boolean {
  const [ours, theirs] = [localPort, remotePort].map((port) => `\\w+:${port.toString(16).padStart(4, '0')}`)
  const emptyQueues = [`${ours} ${theirs} 01 0+:`, `${theirs} ${ours} 01 \\w+:0+ `]
  const table = readFileSync('/proc/net/tcp', 'latin1')
  return writableLength === 0 && emptyQueues.every((each) => new RegExp(each, 'i').test(table))
}

/** Forwards a client's connection, and finds out how much a daemon has read while its JavaScript is blocked. */
export class Tap {
  readonly #server = createServer({ noDelay: true })
  readonly #ends: Socket[] = []
  #sent = ''
  #received = ''

  async start(address: string): Promise<string> {
    this.#server.once('connection', (near) => this.#join(near, portOf(address)))
    await once(this.#server.listen(0, '127.0.0.1'), 'listening')
    return `tcp://127.0.0.1:${(this.#server.address() as AddressInfo).port}`
  }

  #join(near: Socket, port: number): void {
    const far = connect({ port, host: '127.0.0.1', noDelay: true })
    this.#ends.push(near, far)
    for (const each of this.#ends) each.on('error', () => undefined)
    near.on('data', (chunk: Buffer) => (this.#sent += chunk.toString('latin1')))
    far.on('data', (chunk: Buffer) => (this.#received += chunk.toString('latin1')))
    near.pipe(far).pipe(near)
  }

  /** Resolves when the daemon's I/O thread has read the client's last message, whose end matches `end`. */
  async untilRead(end: RegExp, transport: 'direct' | 'libzmq'): Promise<void> {
    await until(() => end.test(this.#sent))
    const far = this.#ends[1] as Socket
    // The I/O thread of direct sockets does not parse PINGs
    if (transport === 'direct') return until(() => isDrained(far))
    // libzmq replies to a PING before it passes on the messages of the same read
    for (const context of ['first', 'second']) {
      far.write(encodeCommand('PING', `\0\0${context}`))
      await until(() => this.#received.includes(`PONG${context}`))
    }
  }

  close(): void {
    for (const each of this.#ends) each.destroy()
    this.#server.close()
  }
}
