// The commands of RFC 854
const SE = 240
const SB = 250
const WILL = 251
const WONT = 252
const DO = 253
const DONT = 254
const IAC = 255

// The options of RFC 856, 857, 858, 1073 and 1091
const BINARY = 0
const ECHO = 1
const SUPPRESS_GO_AHEAD = 3
const TERMINAL_TYPE = 24
const WINDOW_SIZE = 31

/**
 * The options that the client enables on request. BINARY is included because, without it, GNU telnetd clears
 * the eighth bit of each byte.
 */
const CLIENT_OPTIONS = [BINARY, SUPPRESS_GO_AHEAD, TERMINAL_TYPE, WINDOW_SIZE]

// The subcommands of TERMINAL_TYPE
const IS = 0
const SEND = 1

/**
 * The window size, 510 by 200. It is wide enough to avoid wrapping, and has no byte 255 that would need
 * escaping.
 */
const WINDOW_SIZE_BYTES = [1, 254, 0, 200] as const
/** An unterminated subnegotiation is discarded after this many bytes. */
const MAX_SUBNEGOTIATION_BYTES = 65_536
const EMPTY_BUFFER = Buffer.alloc(0)

/** Separates the text of a telnet connection from its negotiation, regardless of chunk boundaries. */
export class TelnetDecoder {
  #rest: Buffer = EMPTY_BUFFER
  /** The options that are already enabled, so that none is acknowledged twice. */
  readonly #enabledOptions = new Set<string>()

  /** Whether the client has agreed to send binary data. */
  get sendsBinary(): boolean {
    return this.#enabledOptions.has(`${WILL} ${BINARY}`)
  }

  /** Returns the text in a chunk, and the negotiation reply to send. */
  decode(received: Uint8Array): { text: Buffer; reply: Buffer } {
    const bytes = Buffer.isBuffer(received) ? received : Buffer.from(received)
    if (this.#rest.length === 0 && !bytes.includes(IAC)) return { text: bytes, reply: EMPTY_BUFFER }
    const input = Buffer.concat([this.#rest, bytes])
    const text: Buffer[] = []
    const reply: number[] = []
    let at = 0
    while (at < input.length) {
      const next = input.indexOf(IAC, at)
      text.push(input.subarray(at, next < 0 ? input.length : next))
      if (next < 0) at = input.length
      else {
        const length = measureCommand(input, next)
        at = next
        if (length === null) break
        if (input[next + 1] === IAC) text.push(Buffer.of(IAC))
        else reply.push(...this.#replyTo(input.subarray(next + 1, next + length)))
        at = next + length
      }
    }
    this.#rest = input.subarray(at)
    return { text: Buffer.concat(text), reply: Buffer.from(reply) }
  }

  #replyTo(command: Uint8Array): number[] {
    const [verb = 0, option = 0, detail] = command
    if (verb === SB && option === TERMINAL_TYPE && detail === SEND)
      return [IAC, SB, TERMINAL_TYPE, IS, ...Buffer.from('dumb'), IAC, SE]
    if (verb === WILL) return this.#enableOption(DO, DONT, option, [ECHO, SUPPRESS_GO_AHEAD])
    if (verb === WONT) return this.#disableOption(DO, DONT, option)
    if (verb === DONT) return this.#disableOption(WILL, WONT, option)
    if (verb !== DO) return []
    const reply = this.#enableOption(WILL, WONT, option, CLIENT_OPTIONS)
    return option === WINDOW_SIZE && reply.length > 0
      ? [...reply, IAC, SB, WINDOW_SIZE, ...WINDOW_SIZE_BYTES, IAC, SE]
      : reply
  }

  #enableOption(yes: number, no: number, option: number, known: readonly number[]): number[] {
    if (!known.includes(option)) return [IAC, no, option]
    const agreement = `${yes} ${option}`
    if (this.#enabledOptions.has(agreement)) return []
    this.#enabledOptions.add(agreement)
    return [IAC, yes, option]
  }

  /**
   * Disables an option. Only a change is acknowledged, or both sides would acknowledge each other forever.
   */
  #disableOption(yes: number, no: number, option: number): number[] {
    return this.#enabledOptions.delete(`${yes} ${option}`) ? [IAC, no, option] : []
  }
}

/** Returns the length of a command including its IAC, or null if it is incomplete. */
function measureCommand(input: Buffer, start: number): number | null {
  const verb = input[start + 1]
  if (verb === undefined) return null
  if (verb === SB) {
    // IAC IAC is an escaped data byte (RFC 855)
    for (let at = input.indexOf(IAC, start + 2); at >= 0; at = input.indexOf(IAC, at + 2))
      if (input[at + 1] === SE) return at + 2 - start
    return input.length - start > MAX_SUBNEGOTIATION_BYTES ? input.length - start : null
  }
  const length = verb >= WILL && verb <= DONT ? 3 : 2
  return start + length <= input.length ? length : null
}
