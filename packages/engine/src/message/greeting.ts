// The first line that a host writes to stdout. A login shell's profile may print other text before it.

/** The information in a host's greeting. */
export interface Greeting {
  /**
   * The host's package version, or `'python'` if the machine has only Python and waits for the host's source.
   */
  version: string
  /** The number of CPU cores that the host may use. */
  processors: number
}

const GREETING_PREFIX = Buffer.from('\nczmq-engine: ')
/** The number of bytes to keep while searching, far more than a greeting needs. */
const MAX_BUFFERED_BYTES = 4000

export function formatGreeting({ version, processors }: Greeting): string {
  return `${GREETING_PREFIX}${version} ${processors}\n`
}

/** Finds the greeting in a byte stream. The host sends nothing after it until it receives a request. */
export class GreetingReader {
  #buffered: Buffer = Buffer.alloc(0)

  /** The text that was printed before the greeting, or instead of it. */
  get strayOutput(): string {
    return String(this.#buffered).trim()
  }

  /** Returns the greeting, or null until it is complete. */
  read(piece: Buffer): Greeting | null {
    const all = Buffer.concat([this.#buffered, piece])
    this.#buffered = all.subarray(-MAX_BUFFERED_BYTES)
    const start = all.lastIndexOf(GREETING_PREFIX)
    const end = start === -1 ? -1 : all.indexOf('\n', start + GREETING_PREFIX.length)
    if (end === -1) return null
    const [version = '', processors] = all.toString('utf8', start + GREETING_PREFIX.length, end).split(' ')
    return { version, processors: Number(processors) || 1 }
  }
}
