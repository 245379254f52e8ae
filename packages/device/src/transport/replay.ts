import { readFile } from 'node:fs/promises'
import type { Keyring } from '../session/keyring.ts'
import { longestLineOf, SHORT_LINE_BYTES } from '../session/long-lines.ts'
import { markIn } from '../session/shell-prompt.ts'
import { driverIn, parseTranscript, type Step } from '../session/transcript.ts'
import type { Listener, Transport } from '../session/transport.ts'
import { Cancelled, type Circumstances, TranscriptFailed } from '../target/errors.ts'

export interface ReplayTarget {
  file: string
  about: Circumstances
  keyring: Keyring
}

/** A step, and the prompt or question at which it was typed. */
interface Scene extends Step {
  readonly prompt: string
}

/**
 * Matches the placeholder for a user or secret in typed text. Any text matches it, and replaces it in the
 * device's output.
 */
const PLACEHOLDER = /<[\w.-]+>/

/**
 * Replays a transcript as a device. Typed text gets the reply that was recorded at the same prompt. The
 * search starts at the current position and wraps around, so commands can be repeated and reordered.
 */
export class Replay implements Transport {
  readonly #target: ReplayTarget
  readonly #placeholders = new Map<string, string>()
  /** The driver that the transcript was recorded with; valid after `open`. */
  driver = 'common'
  #scenes: Scene[] = []
  #at = 0
  #later = ''
  #listener: Listener | null = null

  constructor(target: ReplayTarget) {
    this.#target = target
  }

  async open(listener: Listener, signal: AbortSignal): Promise<void> {
    this.#scenes = await this.#read()
    this.#target.keyring.standIns = this.#scenes.flatMap(({ typed }) =>
      namesIn(typed).map((name) => name.slice(1, -1)),
    )
    if (signal.aborted) throw new Cancelled('The signal was aborted', this.#target.about)
    this.#listener = listener
    this.#play(0)
  }

  async #read(): Promise<Scene[]> {
    const { file, about } = this.#target
    try {
      const text = await readFile(file, 'utf8')
      const sessions = parseTranscript(text)
      this.driver = driverIn(text) ?? 'common'
      if (sessions.length === 0) throw new SyntaxError('it has no session')
      return sessions.flatMap(scenesOf)
    } catch (cause) {
      const reason = cause instanceof Error ? cause.message : String(cause)
      throw new TranscriptFailed(`The transcript ${file} cannot be played: ${reason}`, { ...about, cause })
    }
  }

  /** Whether the recorded session set a shell prompt at this point. */
  get isShell(): boolean {
    return this.#scenes[this.#at + 1]?.typed?.includes("'_''<mark>:") === true
  }

  write(data: string | Uint8Array): void {
    const text = String(data)
    this.#tellLater()
    const prompt = promptOf(this.#scenes[this.#at])
    const order = [...this.#scenes.slice(this.#at + 1), ...this.#scenes.slice(0, this.#at + 1)]
    const next =
      order.find((scene) => scene.prompt === prompt && scene.typed === text) ??
      order.find((scene) => scene.prompt === prompt && this.#isTyped(scene, text)) ??
      // After an unsolicited line, the prompt is unknown
      order.find((scene) => (prompt === '' || scene.prompt === '') && scene.typed === text) ??
      // Some shells received a long line at the continuation prompt, after a command that a replay does not
      // send
      order.find(
        (scene) =>
          scene.typed === text && scene.prompt.endsWith(':+:> ') && longestLineOf(text) > SHORT_LINE_BYTES,
      )
    if (next !== undefined) this.#play(this.#scenes.indexOf(next))
    else if (markIn(text) === null) this.#end(this.#unknown(text))
    else this.#ignore(text)
  }

  /**
   * Echoes a generated command and repeats the prompt. Such commands are optional, so a transcript need not
   * contain them.
   */
  #ignore(text: string): void {
    const prompt = lastLine(this.#scenes[this.#at])
    setImmediate(() => this.#send(`${text}\n${prompt}`))
  }

  #isTyped({ typed }: Scene, text: string): boolean {
    const [first = '', ...others] = (typed ?? '').split(new RegExp(PLACEHOLDER, 'g'))
    if (others.length === 0) return false
    const pattern = [first, ...others]
      .map((part) => part.replace(/[\\^$.*+?()[\]{}|/-]/g, '\\$&'))
      .join('(.*?)')
    const [, ...found] = new RegExp(`^${pattern}$`, 's').exec(text) ?? []
    if (found.length === 0) return false
    for (const [index, name] of namesIn(typed).entries()) this.#placeholders.set(name, found[index] ?? name)
    return true
  }

  #play(index: number): void {
    this.#at = index
    const scene = this.#scenes[index]
    setImmediate(() => {
      if (scene === undefined) return
      this.#send(scene.received)
      this.#later = scene.later
      if (scene.isLast) this.#end(null)
    })
  }

  #send(text: string): void {
    const filled = text.replace(new RegExp(PLACEHOLDER, 'g'), (name) => this.#placeholders.get(name) ?? name)
    if (filled !== '') this.#listener?.data(Buffer.from(filled))
  }

  /** Sends the recorded unsolicited output. It is delivered when no reply is awaited. */
  #tellLater(): void {
    const text = this.#later
    this.#later = ''
    this.#send(text)
  }

  #end(failure: TranscriptFailed | null): void {
    this.#tellLater()
    const listener = this.#listener
    this.#listener = null
    listener?.end(failure)
  }

  #unknown(text: string): TranscriptFailed {
    const line = lastLine(this.#scenes[this.#at])
    const prompt = promptOf(this.#scenes[this.#at])
    const { file, about, keyring } = this.#target
    const known = this.#scenes.flatMap((scene) =>
      scene.prompt === prompt && scene.typed !== null ? [JSON.stringify(scene.typed.replace(/\r$/, ''))] : [],
    )
    const typed = JSON.stringify(keyring.hide(text).replace(/\r$/, ''))
    const others = known.length === 0 ? 'nothing' : [...new Set(known)].join(', ')
    return new TranscriptFailed(
      `${typed} was typed at ${JSON.stringify(line)}, and ${file} has no reply to it. There it has replies to ${others}.`,
      about,
    )
  }

  async close(): Promise<void> {
    this.#end(null)
  }

  keepAlive(isNeeded: boolean): void {
    if (!isNeeded && this.#later !== '') setImmediate(() => this.#tellLater())
  }
}

function namesIn(typed: string | null): string[] {
  return typed?.match(new RegExp(PLACEHOLDER, 'g')) ?? []
}

function scenesOf(steps: readonly Step[]): Scene[] {
  return steps.map((step, index) => ({ ...step, prompt: promptOf(steps[index - 1]) }))
}

/**
 * Returns the prompt that follows a step. Numbers are masked, because they may be clocks, counters or exit
 * statuses.
 */
function promptOf(step: Step | undefined): string {
  return lastLine(step).replace(/\d+/g, '0')
}

function lastLine(step: Step | undefined): string {
  const { received = '' } = step ?? {}
  return received.slice(received.lastIndexOf('\n') + 1)
}
