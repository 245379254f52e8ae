import { Duplex } from 'node:stream'
import type { DeviceError } from '../../target/errors.ts'
import type { Stream } from '../stream.ts'

/** A connection in the form that the package ssh2 wants. */
export class Pipe extends Duplex {
  /** Called when something has been received. */
  progress: () => void = () => {}
  /** Why it has ended, if not as usual. */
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

  /** The package writes each packet in three parts, and each write to a socket is a system call and a segment. */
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
