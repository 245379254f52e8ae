/**
 * Writes the lines of any number of sources to one file. Sources number their lines, so the logger can record
 * gaps in the file, even after it was killed and restarted.
 *
 *     node examples/logger/logger.ts [FILE [ADDRESS]]
 */
import { type FileHandle, open } from 'node:fs/promises'
import { Pull } from 'czmq'

const [path = 'log.txt', address = 'tcp://127.0.0.1:5555'] = process.argv.slice(2)
const shutdown = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => shutdown.abort())
/** The number of the last line of each source. */
const lastNumbers = new Map<string, number>()
const socket = new Pull()
const file = await open(path, 'a+')
await truncatePartialLine(file)
await restoreLineNumbers(file)
console.log(`logger: at ${await socket.bind(address)}`)

try {
  // Write one batch at a time. If the disk is slow, the sources wait at their high-water marks
  for await (const batch of socket.batches(1000, { signal: shutdown.signal })) await write(batch)
} catch (error) {
  if (!shutdown.signal.aborted) throw error
}
await drain()
await file.close()

async function write(batch: Buffer[][]): Promise<void> {
  await file.appendFile(batch.map((message) => formatLine(message.map(String))).join(''))
}

function formatLine([source = '', number = '', text = '']: string[]): string {
  const expected = (lastNumbers.get(source) ?? 0) + 1
  lastNumbers.set(source, Number(number))
  const line = `${source} ${number} ${text}\n`
  if (Number(number) <= expected) return line
  return `${source} missing ${expected} to ${Number(number) - 1}\n${line}`
}

/**
 * Writes the lines that have already arrived, before exit. Sources keep the lines that they could not send.
 */
async function drain(): Promise<void> {
  await socket.unbind(String(socket.lastEndpoint))
  const rest: Buffer[][] = []
  for (let message = socket.tryReceive(); message; message = socket.tryReceive()) rest.push(message)
  await write(rest)
  socket.close()
}

/** Removes an incomplete last line, which a kill can leave. That line is later reported as missing. */
async function truncatePartialLine(log: FileHandle): Promise<void> {
  const chunk = Buffer.alloc(64 * 1024)
  let { size: end } = await log.stat()
  while (end > 0) {
    const start = Math.max(0, end - chunk.length)
    const { bytesRead } = await log.read(chunk, 0, end - start, start)
    const newline = chunk.subarray(0, bytesRead).lastIndexOf('\n')
    if (newline >= 0) return log.truncate(start + newline + 1)
    end = start
  }
  await log.truncate(0)
}

/** Restores each source's last line number from the existing log. */
async function restoreLineNumbers(log: FileHandle): Promise<void> {
  for await (const line of log.readLines({ autoClose: false, start: 0 })) {
    const [, source = '', number] = /^(\S+) (?:missing \d+ to )?(\d+)/.exec(line) ?? []
    if (number !== undefined) lastNumbers.set(source, Number(number))
  }
}
