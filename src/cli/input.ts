import { readFile } from 'node:fs/promises'
import { linesOf } from '../common/text.ts'
import { type Format, type FormatOptions, formatOf } from './formats.ts'
import { Failure } from './problems.ts'

/** The options that select the source of messages. */
export interface InputOptions extends FormatOptions {
  message?: string[] | undefined
  file?: string[] | undefined
}

/** Yields the messages to send, from `--message`, `--file`, all of stdin (`--raw`), or the lines of stdin. */
export function messagesOf(options: InputOptions, routed = false): AsyncIterable<Buffer[]> {
  const format = formatOf(options, routed)
  const { message, file, raw } = options
  if (message !== undefined) return given(message, format)
  if (file !== undefined) return files(file, format)
  return raw ? wholeInput(format) : lines(format)
}

async function* given(texts: readonly string[], format: Format): AsyncGenerator<Buffer[]> {
  for (const text of texts) yield format.decode(Buffer.from(text))
}

/** Yields each file as one message; `-` means stdin. */
async function* files(paths: readonly string[], { whole }: Format): AsyncGenerator<Buffer[]> {
  for (const path of paths) yield whole(path === '-' ? await all(process.stdin) : await readFile(path))
}

async function* wholeInput({ whole }: Format): AsyncGenerator<Buffer[]> {
  yield whole(await all(process.stdin))
}

async function all(chunks: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const parts: Uint8Array[] = []
  for await (const chunk of chunks) parts.push(chunk)
  return Buffer.concat(parts)
}

/** Yields each line of stdin as a message. Frames can be views of stdin's buffers, which are never reused. */
async function* lines(format: Format): AsyncGenerator<Buffer[]> {
  let number = 0
  for await (const line of linesOf(process.stdin)) {
    number++
    yield decoded(line, format, number)
  }
}

function decoded(line: Buffer, format: Format, number: number): Buffer[] {
  try {
    return format.decode(line)
  } catch (error) {
    if (error instanceof Failure) throw new Failure(`line ${number}: ${error.message}`)
    throw error
  }
}

/** Cycles through the messages until `count` have been yielded. */
export async function* repeated(messages: AsyncIterable<Buffer[]>, most: number): AsyncGenerator<Buffer[]> {
  const kept: Buffer[][] = []
  for await (const each of messages) kept.push(each)
  for (let index = 0; index < most; index++) {
    const message = kept[index % kept.length]
    if (message) yield message
  }
}
