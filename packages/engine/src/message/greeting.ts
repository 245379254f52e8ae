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

const START = Buffer.from('\nczmq-engine: ')
/** The number of bytes to keep while searching, far more than a greeting needs. */
const LONGEST = 4000

export function greeting({ version, processors }: Greeting): string {
  return `${START}${version} ${processors}\n`
}

/** Finds the greeting in a byte stream. The host sends nothing after it until it receives a request. */
export class GreetingReader {
  #before: Buffer = Buffer.alloc(0)

  /** The text that was printed before the greeting, or instead of it. */
  get stray(): string {
    return String(this.#before).trim()
  }

  /** Returns the greeting, or null until it is complete. */
  read(piece: Buffer): Greeting | null {
    const all = Buffer.concat([this.#before, piece])
    this.#before = all.subarray(-LONGEST)
    const start = all.lastIndexOf(START)
    const end = start === -1 ? -1 : all.indexOf('\n', start + START.length)
    if (end === -1) return null
    const [version = '', processors] = all.toString('utf8', start + START.length, end).split(' ')
    return { version, processors: Number(processors) || 1 }
  }
}
