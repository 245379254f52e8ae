// Passes a jump host's terminal on to the session with the next host.

import { renderLines } from '../session/screen.ts'
import type { Listener, Transport } from '../session/transport.ts'
import type { DeviceError } from '../target/errors.ts'

/** The silence after the jump host's prompt that shows that the client has exited. */
const HOP_PROMPT_SILENCE_MS = 50
/** The number of trailing characters that are kept to find the last line. */
const TAIL_LENGTH = 4096

/** A transport whose listener can be replaced. */
export class SwitchableTransport implements Transport {
  readonly #transport: Transport
  #tail = ''
  listener: Listener = { data: () => {}, end: () => {} }

  constructor(transport: Transport) {
    this.#transport = transport
  }

  /** The last line received. */
  get line(): string {
    return renderLines(this.#tail).at(-1) ?? ''
  }

  open(listener: Listener, signal: AbortSignal): Promise<void> {
    this.listener = listener
    const data = (bytes: Uint8Array) => {
      this.#tail = (this.#tail + Buffer.from(bytes).toString()).slice(-TAIL_LENGTH)
      this.listener.data(bytes)
    }
    return this.#transport.open(
      { data, end: (failure, status) => this.listener.end(failure, status) },
      signal,
    )
  }

  write(text: string | Uint8Array): void {
    this.#transport.write(text)
  }

  close(): Promise<void> {
    return this.#transport.close()
  }

  keepProcessAlive(isNeeded: boolean): void {
    this.#transport.keepProcessAlive(isNeeded)
  }
}

/**
 * Ends the session when the jump host shows its prompt again, which means that the ssh or telnet client there
 * has exited. Output that looks like that prompt is held back, and counts as the prompt if a short silence
 * follows. If the output were forwarded at once, the session would mistake it for the next host's prompt, and
 * run commands on the jump host.
 */
export class HopPromptWatcher implements Listener {
  readonly #listener: Listener
  readonly #prompt: RegExp
  readonly #hopTransport: SwitchableTransport
  #heldChunks: Uint8Array[] = []
  #silenceTimer: NodeJS.Timeout | undefined
  #hasEnded = false

  constructor(listener: Listener, prompt: RegExp, hopTransport: SwitchableTransport) {
    this.#listener = listener
    this.#prompt = prompt
    this.#hopTransport = hopTransport
  }

  data(bytes: Uint8Array): void {
    clearTimeout(this.#silenceTimer)
    if (this.#hasEnded) return
    this.#heldChunks.push(bytes)
    if (this.#prompt.test(this.#hopTransport.line))
      this.#silenceTimer = setTimeout(() => {
        this.end(null)
        void this.#hopTransport.close()
      }, HOP_PROMPT_SILENCE_MS)
    else this.#flush()
  }

  #flush(): void {
    const all = this.#heldChunks
    this.#heldChunks = []
    for (const bytes of all) this.#listener.data(bytes)
  }

  end(failure: DeviceError | null): void {
    clearTimeout(this.#silenceTimer)
    if (this.#hasEnded) return
    this.#hasEnded = true
    this.#flush()
    this.#listener.end(failure)
  }
}
