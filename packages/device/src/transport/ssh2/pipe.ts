import { Duplex } from 'node:stream'
import type { DeviceError } from '../../target/errors.ts'
import type { Stream } from '../stream.ts'

/** Adapts a connection to the Duplex stream that the ssh2 package expects. */
export class Pipe extends Duplex {
  /** Called whenever data is received. */
  progress: () => void = () => {}
  /** The cause of an abnormal end, or null. */
  failure: DeviceError | null = null
  readonly #stream: Stream
  readonly #unsent: Buffer[] = []

  constructor(stream: Stream) {
    super({ allowHalfOpen: false })
    this.#stream = stream
  }

  open(signal: AbortSignal): Promise<void> {
    const data = (bytes: Uint8Array) => {
      this.progress()
      this.push(bytes)
    }
    const end = (failure: DeviceError | null) => {
      this.failure = failure
      this.push(null)
    }
    return this.#stream.open({ data, end }, signal)
  }

  override _read(): void {}

  /**
   * Coalesces writes. ssh2 writes each packet in three parts, and each would cost a system call and a TCP
   * segment.
   */
  override _write(bytes: Buffer, _encoding: string, done: () => void): void {
    if (this.#unsent.push(bytes) === 1) process.nextTick(() => this.#send())
    done()
  }

  #send(): void {
    if (this.#unsent.length > 0) this.#stream.write(Buffer.concat(this.#unsent.splice(0)))
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#send()
    void this.#stream.close().finally(() => done(error))
  }
}
