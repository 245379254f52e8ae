// Parses a Mach-O library for macOS. Names and offsets follow <mach-o/loader.h> and <mach-o/nlist.h>.

/**
 * A parsed Mach-O library. Symbols have their C names, without the leading underscore.
 *
 * @typedef {object} MachO
 * @property {string | undefined} arch as `process.arch`
 * @property {string[]} needs the libraries that it depends on
 * @property {string} system the oldest supported version of macOS
 * @property {string[]} exported
 * @property {{ name: string, isInLibrary: boolean, isWeak: boolean }[]} imported
 * @property {number | null} signature the code signature's offset in the file
 */

const MH_MAGIC_64 = 0xfeedfacf
const MH_DYLIB = 6
const HEADER_SIZE = 32
const LC_SYMTAB = 0x2
const LC_CODE_SIGNATURE = 0x1d
const LC_BUILD_VERSION = 0x32
const LC_DYLD_INFO_ONLY = 0x80000022
/** LC_LOAD_DYLIB, and its weak, re-exported, lazy and upward forms. */
const DYLIB_COMMANDS = [0xc, 0x80000018, 0x8000001f, 0x20, 0x80000023]
const NLIST_SIZE = 16
/** The type of an undefined external symbol: `N_UNDF | N_EXT`. */
const IMPORTED_SYMBOL_TYPE = 1
const N_WEAK_REF = 0x40
const MAX_LIBRARY_ORDINAL = 0xfd
const CPU_TYPES = new Map([
  [0x01000007, 'x64'],
  [0x0100000c, 'arm64'],
])

/**
 * @param {Buffer} file
 * @returns {MachO | null} null for any other kind of file
 */
export function readMachO(file) {
  if (file.readUInt32LE(0) !== MH_MAGIC_64 || file.readUInt32LE(12) !== MH_DYLIB) return null
  const [[version], [symbols], [dyld], [signature]] = [
    findLoadCommands(file, LC_BUILD_VERSION),
    findLoadCommands(file, LC_SYMTAB),
    findLoadCommands(file, LC_DYLD_INFO_ONLY),
    findLoadCommands(file, LC_CODE_SIGNATURE),
  ]
  if (!version || !symbols || !dyld) return null
  return {
    arch: CPU_TYPES.get(file.readUInt32LE(4)),
    needs: findLoadCommands(file, ...DYLIB_COMMANDS).map((each) => readString(each, each.readUInt32LE(8))),
    system: `${version.readUInt16LE(14)}.${version.readUInt8(13)}`,
    exported: readTrieNames(file.subarray(dyld.readUInt32LE(40)), 0, ''),
    imported: readImports(file, symbols),
    signature: signature?.readUInt32LE(8) ?? null,
  }
}

/**
 * @param {Buffer} file
 * @param {number[]} kinds
 * @returns {Buffer[]} views of the file
 */
export function findLoadCommands(file, ...kinds) {
  const end = HEADER_SIZE + file.readUInt32LE(20)
  const found = []
  for (let at = HEADER_SIZE; at < end; at += file.readUInt32LE(at + 4))
    if (kinds.includes(file.readUInt32LE(at))) found.push(file.subarray(at))
  return found
}

/**
 * @param {Buffer} file
 * @param {Buffer} command LC_SYMTAB
 */
function readImports(file, command) {
  const table = file.subarray(command.readUInt32LE(8))
  const names = file.subarray(command.readUInt32LE(16))
  return Array.from({ length: command.readUInt32LE(12) }, (_, index) => table.subarray(index * NLIST_SIZE))
    .filter((symbol) => symbol.readUInt8(4) === IMPORTED_SYMBOL_TYPE)
    .map((symbol) => ({
      name: readString(names, symbol.readUInt32LE(0)).replace(/^_/, ''),
      isInLibrary: symbol.readUInt8(7) > 0 && symbol.readUInt8(7) <= MAX_LIBRARY_ORDINAL,
      isWeak: (symbol.readUInt8(6) & N_WEAK_REF) !== 0,
    }))
}

/**
 * Lists the names in the export trie, which dlsym searches. A node holds its symbol's data, if any, followed
 * by its edges.
 *
 * @param {Buffer} trie
 * @param {number} node the node's offset
 * @param {string} name the symbol prefix that leads to the node
 * @returns {string[]}
 */
function readTrieNames(trie, node, name) {
  const size = readUleb128(trie, node)
  const names = size.value > 0 ? [name.replace(/^_/, '')] : []
  let at = size.end + size.value
  for (let edges = trie.readUInt8(at++); edges > 0; edges--) {
    const label = readString(trie, at)
    const child = readUleb128(trie, at + label.length + 1)
    names.push(...readTrieNames(trie, child.value, name + label))
    at = child.end
  }
  return names
}

/**
 * @param {Buffer} bytes
 * @param {number} at
 * @returns {{ value: number, end: number }}
 */
function readUleb128(bytes, at) {
  const byte = bytes.readUInt8(at)
  if (byte < 128) return { value: byte, end: at + 1 }
  const { value, end } = readUleb128(bytes, at + 1)
  return { value: value * 128 + byte - 128, end }
}

/**
 * @param {Buffer} bytes
 * @param {number} at
 */
function readString(bytes, at) {
  return bytes.toString('latin1', at, bytes.indexOf(0, at))
}
