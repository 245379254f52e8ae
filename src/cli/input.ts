import { fstatSync, type Stats } from 'node:fs'
import { readFile, stat } from 'node:fs/promises'
import { setTimeout as sleep } from 'node:timers/promises'
import { linesOf } from '../common/lines.ts'
import { checkSignals } from './ending.ts'
import { type ExecCommand, readOutput } from './exec.ts'
import { type Format, type FormatOptions, selectFormat } from './formats.ts'
import { Failure } from './problems.ts'

/**
 * How long to wait after the input ends, in case a signal such as SIGINT has cut it short. The signal can
 * reach JavaScript late if the operating system delivers it to another thread.
 */
const SIGNAL_DELAY_MS = 100
const LF = 0x0a
const JSON_SPACES = Buffer.from(' \t\r')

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
  return raw ? readFiles(['-'], format) : readLines(readChunksOfLines(), format, options)
}

/** Yields the lines of a command's output, or all of it (`--raw`). Throws if the command fails. */
export async function* readCommand(
  command: ExecCommand,
  options: FormatOptions,
  routed: boolean,
): AsyncGenerator<Buffer[]> {
  const format = selectFormat(options, routed)
  const chunks = readOutput(command)
  if (options.raw) yield format.wrap(Buffer.concat(await Array.fromAsync(chunks)))
  else yield* readLines(chunks, format, options)
}

async function* readArguments(texts: readonly string[], format: Format): AsyncGenerator<Buffer[]> {
  for (const text of texts) yield format.decode(Buffer.from(text))
}

/** Yields each file as one message; `-` means stdin. */
async function* readFiles(paths: readonly string[], { wrap }: Format): AsyncGenerator<Buffer[]> {
  for (const path of paths) yield wrap(await (path === '-' ? readStdinToEnd() : readWholeFile(path)))
}

async function readWholeFile(path: string): Promise<Buffer> {
  const [source, content] = await Promise.all([stat(path).catch(() => null), readFile(path)])
  await rejectIfTruncated(source)
  return content
}

async function readStdinToEnd(): Promise<Buffer> {
  const parts: Uint8Array[] = []
  for await (const chunk of process.stdin) parts.push(chunk)
  await rejectIfTruncated(fstatSync(0))
  return Buffer.concat(parts)
}

/** Yields the chunks of stdin. Rejects at the end if a signal may have truncated the last line. */
async function* readChunksOfLines(): AsyncGenerator<Uint8Array> {
  let lastByte = LF
  for await (const chunk of process.stdin) {
    lastByte = chunk.at(-1)
    yield chunk
  }
  if (lastByte !== LF) await rejectIfTruncated(fstatSync(0))
}

/**
 * Rejects if a signal may have truncated an input that has just ended. Ctrl-C also kills the process that
 * writes to a pipe, and Node may report the end of the input before the signal, so this function waits
 * briefly for a signal.
 */
async function rejectIfTruncated(source: Stats | null): Promise<void> {
  if (source?.isFile()) return
  await sleep(SIGNAL_DELAY_MS)
  await checkSignals()
}

/** Yields each line as a message. Frames can be views of the chunks, which are never reused. */
async function* readLines(
  chunks: AsyncIterable<Uint8Array>,
  format: Format,
  { json }: FormatOptions,
): AsyncGenerator<Buffer[]> {
  let number = 0
  for await (const line of linesOf(chunks)) {
    number++
    // Files of JSON Lines often have blank lines
    if (json && line.every((byte) => JSON_SPACES.includes(byte))) continue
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
