// Computes Levenshtein distances with Myers' bit vectors, in Hyyrö's form for strings of any length. Two
// integers hold 32 rows of the usual table. So one string can be compared with all names of a large
// nameserver quickly.

/** The number of table rows that one integer holds. */
const ROWS = 32
const ASCII = 128

/** A block of up to 32 characters. It maps each character to a bit mask of its positions. */
interface Block {
  readonly ascii: Int32Array
  readonly others: Map<number, number>
  /** The index of the last row. */
  readonly last: number
}

/**
 * Returns a function that counts the characters that must be inserted, removed or replaced to turn `text`
 * into its argument.
 */
export function distanceTo(text: string): (other: string) => number {
  const count = Math.ceil(text.length / ROWS)
  const blocks = Array.from({ length: count }, (_, at) => blockOf(text.slice(at * ROWS, (at + 1) * ROWS)))
  let steps = new Int8Array(0)
  return (other) => {
    if (other.length > steps.length) steps = new Int8Array(2 * other.length)
    steps.fill(1)
    for (const each of blocks) climb(each, other, steps)
    let distance = text.length
    for (let at = 0; at < other.length; at++) distance += steps[at] ?? 0
    return distance
  }
}

function blockOf(text: string): Block {
  const block: Block = { ascii: new Int32Array(ASCII), others: new Map(), last: text.length - 1 }
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at)
    const places = placesOf(block, code) | (1 << at)
    if (code < ASCII) block.ascii[code] = places
    else block.others.set(code, places)
  }
  return block
}

function placesOf({ ascii, others }: Block, code: number): number {
  return (code < ASCII ? ascii[code] : others.get(code)) ?? 0
}

/**
 * Computes one block of rows. `steps` holds the differences between neighbouring columns: of the row above on
 * entry, and of the block's last row on return.
 */
function climb(block: Block, other: string, steps: Int8Array): void {
  // The rows in which the current column grows by one, and those in which it shrinks
  let up = -1
  let down = 0
  for (let at = 0; at < other.length; at++) {
    const step = steps[at] ?? 0
    const places = placesOf(block, other.charCodeAt(at))
    const equal = places | (step < 0 ? 1 : 0)
    const same = (((equal & up) + up) ^ up) | equal
    const more = down | ~(same | up)
    const less = up & same
    steps[at] = ((more >>> block.last) & 1) - ((less >>> block.last) & 1)
    const vertical = places | down
    const grown = (more << 1) | (step > 0 ? 1 : 0)
    up = (less << 1) | (step < 0 ? 1 : 0) | ~(vertical | grown)
    down = grown & vertical
  }
}
