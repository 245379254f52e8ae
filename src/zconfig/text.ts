import { types } from 'node:util'
import { normalizeText } from '../../packages/shared/src/encoding.ts'
import { bytesOrText, sizeOf, text } from '../common/arguments.ts'
import { CzmqError } from '../common/errors.ts'
import { parseZpl, type ZplItem } from '../common/zpl.ts'
import { pointerOf } from '../handles/handle.ts'
import { C } from '../raw/index.ts'
import { cast } from '../raw/types.ts'
import { newChunk, readContent } from '../zchunk/content.ts'
import { type Zchunk, zchunkKind } from '../zchunk/kind.ts'
import { checkOutput, log, type Output } from '../zframe/print.ts'
import type { Zconfig } from './kind.ts'
import { checkCount, formatLine, MAX_LINE_BYTES } from './rules.ts'
import {
  adoptTree,
  descendants,
  type Item,
  type Origin,
  pointer,
  readComments,
  setItemValue,
} from './tree.ts'

/** Formats a tree without its root, as C does. Unlike in C, a value that contains `"` can be parsed again. */
function formatTree(top: Item): string {
  const lines = formatComments(top)
  for (const { item, depth } of descendants(top))
    lines.push(...formatComments(item), formatLine(depth, C.zconfig_name(item) ?? '', C.zconfig_value(item)))
  return lines.join('')
}

function formatComments(item: Item): string[] {
  const comments = readComments(item)
  return comments.length === 0 ? [] : [...comments.map((each) => `#${each}\n`), '\n']
}

/** Parsed ZPL, from which no C items have been created yet. */
export interface ParsedZpl {
  readonly items: readonly ZplItem[]
  /** The lines that begin with `#`. They all become comments of the root. */
  readonly comments: readonly string[]
  /** The number of items. */
  readonly count: number
}

/**
 * Parses ZPL into a tree. C's parser is not used, because it prints errors to stdout and truncates long
 * lines.
 *
 * @throws {@link CzmqError} `EBADMSG` for invalid ZPL, `EMSGSIZE` for too many items.
 */
export function parseTree(content: Uint8Array, syscall: string, origin: Origin | null = null): Zconfig {
  const source = readZpl(content, syscall)
  return adoptTree(buildItems(source), source.count, origin)
}

/** Creates the C items for parsed ZPL, and returns the root. The caller owns the result. */
export function buildItems({ items, comments }: ParsedZpl): Item {
  const root = C.zconfig_new('root', null)
  for (const each of comments) C.zconfig_set_comment(root, '%s', each)
  const stack = items.toReversed().map((each) => ({ each, parent: root }))
  for (let next = stack.pop(); next; next = stack.pop()) {
    const made = C.zconfig_new(next.each.name, next.parent)
    setItemValue(made, next.each.value)
    for (const each of next.each.items.toReversed()) stack.push({ each, parent: made })
  }
  return root
}

/** Parses and validates ZPL, without creating C items. */
export function readZpl(file: Uint8Array, syscall: string): ParsedZpl {
  try {
    const content = normalizeText(file)
    checkLines(content)
    const items = parseZpl(content)
    const comments = extractComments(content)
    const count = countItems(items)
    checkCount(count + comments.length, syscall)
    return { items, comments, count }
  } catch (cause) {
    if (cause instanceof CzmqError) throw cause
    const why = cause instanceof Error ? cause.message : ''
    throw new CzmqError('EBADMSG', `EBADMSG: this is not ZPL: ${why}, ${syscall}`, { syscall, cause })
  }
}

function countItems(items: readonly ZplItem[]): number {
  let count = 0
  const stack = [items]
  for (let next = stack.pop(); next; next = stack.pop()) {
    count += next.length
    for (const each of next) if (each.items.length > 0) stack.push(each.items)
  }
  return count
}

function extractComments(content: Buffer): string[] {
  const lines = content.toString().split('\n')
  return lines.filter((each) => each.startsWith('#')).map((each) => each.slice(1).replace(TRAILING_SPACE, ''))
}

/** Matches trailing whitespace, as defined by C's `isspace`. */
const TRAILING_SPACE = /[ \t\v\f\r]+$/

function checkLines(content: Uint8Array): void {
  let number = 1
  for (let at = 0; at < content.length; number++) {
    const found = content.indexOf(10, at)
    const end = found < 0 ? content.length : found
    if (end - at > MAX_LINE_BYTES) throw new Error(`line ${number} has more than ${MAX_LINE_BYTES} bytes`)
    if (content.subarray(at, end).includes(0)) throw new Error(`line ${number} has a NUL character`)
    at = end + 1
  }
}

/**
 * Parses a ZPL string into a tree. The caller owns the result.
 *
 * C: `zconfig_str_load`
 * @throws {@link CzmqError} `EBADMSG`, with the line number, for invalid ZPL; `EMSGSIZE` for more than 20000
 *   items and comments.
 */
export function strLoad(string: string): Zconfig {
  return parseTree(Buffer.from(text('string', string)), 'zconfig_str_load')
}

/**
 * Formats a tree as ZPL, without the name and value of `self`.
 *
 * C: `zconfig_str_save`
 */
export function strSave(self: Zconfig): string {
  return formatTree(pointer(self))
}

/**
 * Parses ZPL from a chunk or a Uint8Array into a tree. Borrows the chunk. The caller owns the result.
 *
 * C: `zconfig_chunk_load`
 * @throws {@link CzmqError} As {@link strLoad}.
 */
export function chunkLoad(chunk: Zchunk | Uint8Array): Zconfig {
  return parseTree(copyInput(chunk), 'zconfig_chunk_load')
}

function copyInput(chunk: Zchunk | Uint8Array): Uint8Array {
  if (!types.isUint8Array(chunk)) return readContent(cast<'zchunk_t'>(pointerOf(zchunkKind, chunk, 'chunk')))
  const bytes = bytesOrText('chunk', chunk)
  return sizeOf(bytes) === 0 ? Buffer.alloc(0) : Uint8Array.prototype.slice.call(bytes)
}

/**
 * Formats a tree as ZPL in a new chunk. The caller owns the result.
 *
 * C: `zconfig_chunk_save`
 */
export function chunkSave(self: Zconfig): Zchunk {
  return newChunk(Buffer.from(strSave(self)))
}

/**
 * Writes a tree to CZMQ's log, as ZPL text, line by line.
 *
 * C: `zconfig_print`
 */
export function print(self: Zconfig): void {
  for (const each of strSave(self).split('\n').slice(0, -1)) log(each)
}

/**
 * Writes a tree to `file` as ZPL text.
 *
 * C: `zconfig_fprint`
 * @param file - A stream, for example `process.stderr`.
 */
export function fprint(self: Zconfig, file: Output): void {
  const saved = strSave(self)
  checkOutput(file).write(saved)
}
