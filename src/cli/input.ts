import { readFile } from 'node:fs/promises'
import { linesOf } from '../common/text.ts'
import { type Format, type FormatOptions, selectFormat } from './formats.ts'
import { Failure } from './problems.ts'

/** The options that select the source of messages. */
export interface InputOptions extends FormatOptions {
  message?: string[] | undefined
  file?: string[] | undefined
}

/** Yields the messages to send, from `--message`, `--file`, all of stdin (`--raw`), or the lines of stdin. */
export function readMessages(options: InputOptions, routed = false): AsyncIterable<Buffer[]> {
  const format = selectFormat(options, routed)
  const { message, file, raw } = options
  if (message !== undefined) return readArguments(message, format)
  if (file !== undefined) return readFiles(file, format)
  return raw ? readWholeStdin(format) : readStdinLines(format)
}

async function* readArguments(texts: readonly string[], format: Format): AsyncGenerator<Buffer[]> {
  for (const text of texts) yield format.decode(Buffer.from(text))
}

/** Yields each file as one message; `-` means stdin. */
async function* readFiles(paths: readonly string[], { wrap }: Format): AsyncGenerator<Buffer[]> {
  for (const path of paths) yield wrap(path === '-' ? await readToEnd(process.stdin) : await readFile(path))
}

async function* readWholeStdin({ wrap }: Format): AsyncGenerator<Buffer[]> {
  yield wrap(await readToEnd(process.stdin))
}

async function readToEnd(chunks: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const parts: Uint8Array[] = []
  for await (const chunk of chunks) parts.push(chunk)
  return Buffer.concat(parts)
}

/** Yields each line of stdin as a message. Frames can be views of stdin's buffers, which are never reused. */
async function* readStdinLines(format: Format): AsyncGenerator<Buffer[]> {
  let number = 0
  for await (const line of linesOf(process.stdin)) {
    number++
    yield decodeLine(line, format, number)
  }
}

function decodeLine(line: Buffer, format: Format, number: number): Buffer[] {
  try {
    return format.decode(line)
  } catch (error) {
    if (error instanceof Failure) throw new Failure(`line ${number}: ${error.message}`)
    throw error
  }
}

/** Cycles through the messages until `count` have been yielded. */
export async function* repeatMessages(
  messages: AsyncIterable<Buffer[]>,
  count: number,
): AsyncGenerator<Buffer[]> {
  const kept: Buffer[][] = []
  for await (const each of messages) kept.push(each)
  for (let index = 0; index < count; index++) {
    const message = kept[index % kept.length]
    if (message) yield message
  }
}
