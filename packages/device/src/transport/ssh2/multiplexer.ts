import { constants } from 'node:os'
import { ConnectionLost, type DeviceError } from '../../target/errors.ts'
import {
  type Multiplexer,
  type Program,
  type ProgramChannel,
  type ProgramListener,
  refusedExit,
} from '../multiplexer.ts'
import type { SessionChannel } from './package.ts'
import { Ssh2, type Ssh2Target } from './transport.ts'

/**
 * The maximum number of unread bytes in a channel, above which the whole connection is paused. Pausing only
 * the channel is not enough: ssh2 lets the host send more as long as either stdout or stderr has room.
 */
const MAX_UNREAD_BYTES = 8 << 20

/** An SSH connection that uses the npm package ssh2. Each program runs in its own channel. */
export class Ssh2Multiplexer implements Multiplexer {
  readonly #connection: Ssh2
  readonly #channels = new Set<SessionChannel>()
  #isPaused = false
  #hasReceived = false
  #failure: DeviceError | null = null

  constructor(target: Ssh2Target) {
    const onSharedData = () => {
      this.#hasReceived = true
      this.#limitUnread()
    }
    this.#connection = new Ssh2({ ...target, onSharedData })
  }

  get isOpen(): boolean {
    return this.#failure === null
  }

  open(signal: AbortSignal): Promise<void> {
    const end = (failure: DeviceError | null) => {
      this.#failure = failure ?? new ConnectionLost('The host has closed the connection')
    }
    return this.#connection.open({ data: () => {}, end }, signal)
  }

  start(program: Program, listener: ProgramListener): ProgramChannel {
    const opened = new Promise<SessionChannel>((resolve) => {
      this.#connection.startChannel(program, (error, channel) => {
        if (error) return this.#reportFailedStart(error, listener)
        this.#watch(channel, listener)
        resolve(channel)
      })
    })
    opened.catch((error: Error) => listener.end(refusedExit(error.message)))

    const use = (action: (channel: SessionChannel) => unknown) => void opened.then(action, () => {})
    const pause = (isPaused: boolean) =>
      use((channel) => {
        for (const each of [channel, channel.stderr]) each[isPaused ? 'pause' : 'resume']()
      })

    let unwatch: (() => void) | undefined
    return {
      write: (bytes) =>
        new Promise((resolve) => use((channel) => channel.write(bytes, (error) => error || resolve()))),
      endInput: () => use((channel) => channel.end()),
      pause,
      watchLink: () => {
        unwatch ??= this.#connection.watchLink(() => this.#wasSilent())
      },
      close: () => {
        unwatch?.()
        pause(false)
        use((channel) => channel.destroy())
      },
    }
  }

  /**
   * Reports that a program could not be started. A retry is allowed only if the channel was never opened.
   * After any other error the program may have run, because ssh2 does not distinguish a refused request from
   * a request whose reply was lost with the connection.
   */
  #reportFailedStart({ message }: Error, listener: ProgramListener): void {
    if (message.includes('open failure')) listener.end(refusedExit(message))
    else
      listener.end({
        status: null,
        failure: this.#failure ?? new ConnectionLost(`The host has refused the request: ${message}`),
      })
  }

  #watch(channel: SessionChannel, listener: ProgramListener): void {
    let status: number | null = null
    this.#channels.add(channel)

    for (const [name, stream] of [
      ['stdout', channel],
      ['stderr', channel.stderr],
    ] as const)
      stream
        .on('error', () => {})
        .on('data', (bytes: Buffer) => {
          listener.data(name, bytes)
          this.#limitUnread()
        })

    channel.on('exit', (code: number | null, signal: NodeJS.Signals) => {
      status = code ?? 128 + (constants.signals[signal] ?? 0)
    })
    const end = () => {
      this.#channels.delete(channel)
      // The exit status can arrive before the last output, so report it only if the host has closed the
      // channel properly. If the connection is lost, the channel never reaches the state `closed`
      const isLost = channel.outgoing.state !== 'closed'
      const failure = isLost ? (this.#failure ?? new ConnectionLost('The connection was lost')) : null
      listener.end({ status: isLost ? null : status, failure })
    }
    channel.once('close', () => (channel.stderr.readableEnded ? end() : channel.stderr.once('end', end)))
  }

  #wasSilent(): boolean {
    const wasSilent = !this.#hasReceived && !this.#isPaused
    this.#hasReceived = false
    return wasSilent
  }

  #limitUnread(): void {
    const isFull = (each: SessionChannel) =>
      each.readableLength + each.stderr.readableLength > MAX_UNREAD_BYTES
    if (this.#isPaused === this.#channels.values().some(isFull)) return
    this.#isPaused = !this.#isPaused
    this.#connection.pauseConnection(this.#isPaused)
  }

  close(): Promise<void> {
    return this.#connection.close()
  }

  keepProcessAlive(isNeeded: boolean): void {
    this.#connection.keepProcessAlive(isNeeded)
  }
}
