// Computes Levenshtein distances with Myers' bit-vector algorithm, in Hyyrö's variant for strings of any
// length. It represents 32 rows of the usual dynamic-programming table in two integers. That is fast enough
// to compare a string with all names of a large nameserver.

/** The number of table rows that one integer holds. */
const ROWS_PER_BLOCK = 32
const ASCII_CODES = 128

/** A block of up to 32 characters. It maps each character to a bit mask of its positions. */
interface Block {
  readonly ascii: Int32Array
  readonly others: Map<number, number>
  /** The index of the last row. */
  readonly lastRow: number
}

/**
 * Returns a function that counts the characters that must be inserted, removed or replaced to turn `text`
 * into its argument.
 */
export function distanceTo(text: string): (other: string) => number {
  const count = Math.ceil(text.length / ROWS_PER_BLOCK)
  const blocks = Array.from({ length: count }, (_, at) =>
    createBlock(text.slice(at * ROWS_PER_BLOCK, (at + 1) * ROWS_PER_BLOCK)),
  )
  let steps = new Int8Array(0)
  return (other) => {
    if (other.length > steps.length) steps = new Int8Array(2 * other.length)
    steps.fill(1)
    for (const each of blocks) computeBlock(each, other, steps)
    let distance = text.length
    for (let at = 0; at < other.length; at++) distance += steps[at] ?? 0
    return distance
  }
}

function createBlock(text: string): Block {
  const block: Block = { ascii: new Int32Array(ASCII_CODES), others: new Map(), lastRow: text.length - 1 }
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at)
    const positions = getPositionMask(block, code) | (1 << at)
    if (code < ASCII_CODES) block.ascii[code] = positions
    else block.others.set(code, positions)
  }
  return block
}

function getPositionMask({ ascii, others }: Block, code: number): number {
  return (code < ASCII_CODES ? ascii[code] : others.get(code)) ?? 0
}

/**
 * Computes one block of rows of the table. `steps` holds the differences between neighbouring cells in a row.
 * On entry, it describes the row above the block. On return, it describes the block's last row.
 */
function computeBlock(block: Block, other: string, steps: Int8Array): void {
  // Bit masks of the rows whose cell in the current column is one more (`up`) or one less (`down`) than the
  // cell above
  let up = -1
  let down = 0
  for (let at = 0; at < other.length; at++) {
    const step = steps[at] ?? 0
    const positions = getPositionMask(block, other.charCodeAt(at))
    const equal = positions | (step < 0 ? 1 : 0)
    const same = (((equal & up) + up) ^ up) | equal
    const more = down | ~(same | up)
    const less = up & same
    steps[at] = ((more >>> block.lastRow) & 1) - ((less >>> block.lastRow) & 1)
    const vertical = positions | down
    const grown = (more << 1) | (step > 0 ? 1 : 0)
    up = (less << 1) | (step < 0 ? 1 : 0) | ~(vertical | grown)
    down = grown & vertical
  }
}
