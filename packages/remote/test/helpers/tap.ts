import { readFileSync } from 'node:fs'
import type { Socket } from 'node:net'
import { Forwarder, mapChunks } from '../../../../test/helpers/forwarder.ts'
import { until } from '../../../../test/helpers/until.ts'
import { encodeCommand } from '../../../../test/helpers/zmtp.ts'

/** Whether the peer of a local connection has read all that was written. Only for Linux. */
function isDrained({ writableLength, localPort = 0, remotePort = 0 }: Socket): boolean {
  const [ours, theirs] = [localPort, remotePort].map((port) => `\\w+:${port.toString(16).padStart(4, '0')}`)
  const emptyQueues = [`${ours} ${theirs} 01 0+:`, `${theirs} ${ours} 01 \\w+:0+ `]
  const table = readFileSync('/proc/net/tcp', 'latin1')
  return writableLength === 0 && emptyQueues.every((each) => new RegExp(each, 'i').test(table))
}

/** Forwards a client's connection, and detects how much a daemon has read while its JavaScript is blocked. */
export class Tap {
  readonly #forwarder = new Forwarder()
  /** The data that has been forwarded in each direction, as Latin-1. */
  readonly #forwarded = { toBackend: '', toClient: '' }
  #daemonSocket: Socket | undefined

  start(address: string): Promise<string> {
    this.#forwarder.backends = [address]
    this.#forwarder.through = (direction, destination) => {
      if (direction === 'toBackend') this.#daemonSocket ??= destination
      return mapChunks((chunk) => {
        this.#forwarded[direction] += chunk.toString('latin1')
        return chunk
      })
    }
    return this.#forwarder.start()
  }

  /** Resolves when the daemon's I/O thread has read the client's last message, whose end matches `end`. */
  async untilRead(end: RegExp, transport: 'direct' | 'libzmq'): Promise<void> {
    await until(() => end.test(this.#forwarded.toBackend))
    const far = this.#daemonSocket as Socket
    // The I/O thread of direct sockets does not parse PINGs
    if (transport === 'direct') return until(() => isDrained(far))
    // libzmq replies to a PING before it passes on the messages of the same read
    for (const context of ['first', 'second']) {
      far.write(encodeCommand('PING', `\0\0${context}`))
      await until(() => this.#forwarded.toClient.includes(`PONG${context}`))
    }
  }

  close(): void {
    this.#forwarder.close()
  }
}
