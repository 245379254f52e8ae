import { StringDecoder } from 'node:string_decoder'
import { findUnfinishedEscape, stripEscapes } from './escapes.ts'
import { InternalOutput } from './internal-output.ts'
import { MARK_LINE } from './password-question.ts'
import { Recorder } from './recorder.ts'
import { Redactor, StreamRedactor } from './redact.ts'
import { findMark } from './shell-prompt.ts'
import type { InternalText } from './transport.ts'

/** The events of a device: session state changes, and received text. */
export type Topic = 'state' | 'output'
export type Listener = (text: string) => void

/**
 * Matches the prompt that `shell-prompt.ts` sets, after its random mark has been replaced by `<mark>`.
 * Listeners see a plain `$ ` instead.
 */
const SHELL_PROMPT = /_<mark>:[\d:+]+> /g
const PARTIAL_SHELL_PROMPT = /_(?:<mark>(?::[\d:+]*>?)?)?$/

interface Subscription {
  readonly listener: Listener
  /**
   * Whether the listener has thrown. Only its first error is emitted as a warning, and the session is not
   * affected.
   */
  hasFailed: boolean
}

/** Reports a device's sessions to listeners and to the transcript, with secrets hidden. */
export class Observer {
  /** The device's title in transcripts. */
  title: string
  readonly #user: string | null
  readonly #redactor: Redactor
  readonly #listeners: Readonly<Record<Topic, Set<Subscription>>> = {
    state: new Set(),
    output: new Set(),
  }
  #recorder: Recorder | null = null
  #decoder = new StringDecoder('utf8')
  #redaction: StreamRedactor
  /**
   * Replaces the random mark in our shell prompt with `<mark>`. The mark differs in each session, so a
   * transcript that contained it could not be replayed.
   */
  #marks = new Redactor()
  #markRedaction = new StreamRedactor(this.#marks)
  /** An incomplete escape sequence or prompt, held back until the rest arrives. */
  #rest = ''
  #isOutputExpected = true
  #internal: InternalOutput | null = null

  /**
   * Creates an observer. Transcripts store a placeholder instead of the user name `user`, so that another
   * user can replay them.
   */
  constructor(title: string, user: string | null, redactor: Redactor) {
    this.title = title
    this.#user = user
    this.#redactor = redactor
    this.#redaction = new StreamRedactor(redactor)
  }

  on(topic: Topic, listener: Listener): () => void {
    if (!Object.hasOwn(this.#listeners, topic))
      throw new TypeError(`There is no event ${JSON.stringify(topic)}, only 'state' and 'output'`)
    if (typeof listener !== 'function')
      throw new TypeError(`The listener is ${typeof listener}, not a function`)
    const entry: Subscription = { listener: listener, hasFailed: false }
    this.#listeners[topic].add(entry)
    return () => {
      this.#listeners[topic].delete(entry)
    }
  }

  /**
   * Starts recording a transcript to `file`.
   *
   * @param line the current prompt, or null if no session is open
   */
  record(file: string, line: string | null): void {
    // Release the old file first, because the new one may be the same
    this.#recorder?.release()
    const recorder = new Recorder(file)
    this.#recorder = recorder
    if (line === null) return
    recorder.begin(this.title)
    recorder.received(this.#marks.hide(line), true)
  }

  get isRecording(): boolean {
    return this.#recorder !== null
  }

  state(text: string): void {
    this.#emit('state', text)
  }

  begin(): void {
    this.#decoder = new StringDecoder('utf8')
    this.#marks = new Redactor()
    this.#markRedaction = new StreamRedactor(this.#marks)
    this.#recorder?.begin(this.title)
  }

  /**
   * Passes received data to the listeners and the transcript. If `isOutputExpected` is false, the data is
   * recorded as unsolicited.
   */
  received(bytes: Uint8Array, isOutputExpected: boolean): void {
    if (this.#recorder === null && this.#listeners.output.size === 0) {
      // The user's output may begin in these bytes, so withhold nothing from a listener that is added later
      this.#internal = null
      return
    }
    const text = this.#decoder.write(bytes)
    if (isOutputExpected !== this.#isOutputExpected) this.#flush()
    this.#isOutputExpected = isOutputExpected
    this.#publish(this.#redaction.push(text))
  }

  typed(text: string, internal?: InternalText): void {
    this.#flush()
    this.endInternal()
    const mark = findMark(text)
    if (mark !== null) this.#marks.add(mark, 'mark')
    const isUser = text === `${this.#user}\r`
    this.#recorder?.typed(isUser ? '<user>\r' : this.#marks.hide(this.#redactor.hide(text)))
    if (internal === undefined) return
    const hide = (each: string) => this.#marks.hide(this.#redactor.hide(each))
    const statement = internal.statement && hide(internal.statement)
    this.#internal = new InternalOutput(hide(text), { ...internal, statement })
  }

  /** Reports that a reply is complete, so that further text does not belong to an internal command. */
  endInternal(): void {
    const text = this.#internal?.end()
    this.#internal = null
    if (text) this.#emit('output', text)
  }

  /**
   * Flushes any held-back text when a session ends, and closes the transcript file.
   *
   * @param isByDevice whether the device ended the session
   */
  ended(isByDevice: boolean, status?: number): void {
    try {
      this.#flush()
      if (isByDevice) this.#recorder?.ended(status)
    } finally {
      this.#recorder?.release()
    }
  }

  #flush(): void {
    const text = this.#redaction.flush()
    this.#record(this.#markRedaction.push(text) + this.#markRedaction.flush())
    this.#show(text)
  }

  #publish(text: string): void {
    this.#record(this.#markRedaction.push(text))
    this.#show(text)
  }

  #record(text: string): void {
    if (text !== '') this.#recorder?.received(text, this.#isOutputExpected)
  }

  /**
   * Passes text to the listeners. An incomplete escape sequence or shell prompt at the end is held back
   * until more text arrives.
   *
   * Our prompt begins with `_` and a random hex mark. A partial mark is held back only if it follows `_`,
   * because ordinary output often ends with a digit.
   */
  #show(text: string): void {
    if (text === '') return
    const all = this.#marks.hide(this.#rest + text)
    const prompt = all.slice(0, this.#marks.findPartialSecret(all)).search(PARTIAL_SHELL_PROMPT)
    const end = Math.min(findUnfinishedEscape(all), prompt < 0 ? all.length : prompt)
    this.#rest = all.slice(end)
    const plain = stripEscapes(all.slice(0, end))
    const shown = (this.#internal?.push(plain) ?? plain).replace(SHELL_PROMPT, '$ ').replace(MARK_LINE, '')
    if (shown !== '') this.#emit('output', shown)
  }

  #emit(topic: Topic, text: string): void {
    for (const each of [...this.#listeners[topic]])
      Promise.try(() => each.listener(text)).catch((error: unknown) => {
        if (!each.hasFailed) warnOfFailedListener(error)
        each.hasFailed = true
      })
  }
}

/** Emits a listener's error as a warning. An error that already has a code keeps it. */
function warnOfFailedListener(error: unknown): void {
  const code = 'CZMQ_DEVICE_LISTENER'
  if (error instanceof Error && !('code' in error)) Reflect.set(error, 'code', code)
  process.emitWarning(error instanceof Error ? error : String(error), { code })
}
