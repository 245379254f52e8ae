import assert from 'node:assert/strict'
import { createHash, randomBytes } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, rmdirSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Context, Router } from '../../src/index.ts'
import { createIpcAddresses, endPrograms, newFolder, start } from './program.ts'

const CHUNK_BYTES = 256 * 1024
const CREDIT = 8

/** A server that stops after a few chunks, and records how far ahead the client requests. */
class ThrottledServer {
  readonly #socket: Router
  readonly #content: Buffer
  /** The requested offsets. */
  readonly asked: number[] = []

  constructor(context: Context, content: Buffer) {
    this.#socket = new Router({ context, linger: 20_000 })
    this.#content = content
  }

  /** Serves `most` chunks, and then waits until the client has used up its credit. */
  async serve(address: string, most: number): Promise<void> {
    await this.#socket.bind(address)
    let left = most
    while (left > 0 || this.asked.length < most + CREDIT) {
      const [client = '', command, , offset, size] = await this.#socket.receive({ timeout: 40_000 })
      if (String(command) === 'about')
        await this.#socket.send([client, 'about', this.#content.length, digest(this.#content)])
      if (String(command) !== 'fetch') continue
      this.asked.push(Number(offset))
      if (left-- > 0)
        await this.#socket.send([
          client,
          'chunk',
          String(offset),
          this.#content.subarray(Number(offset), Number(offset) + Number(size)),
        ])
    }
  }

  /** Whether the client has requested more. */
  get wantsMore(): boolean {
    return this.#socket.readable
  }

  close(): void {
    this.#socket.close()
  }
}

function digest(content: Buffer): string {
  return createHash('sha256').update(content).digest('hex')
}

describe('the file transfer example', () => {
  let context: Context

  beforeEach(() => {
    context = new Context()
  })

  afterEach(async () => {
    context.close()
    await endPrograms()
  })

  it('resumes after the client or the server is killed', async () => {
    const folder = newFolder()
    const [first = '', second = ''] = createIpcAddresses(2)
    const content = randomBytes(40 * CHUNK_BYTES + 12_345)
    writeFileSync(join(folder, 'big'), content)
    const target = join(folder, 'copy')

    const stingy = new ThrottledServer(context, content)
    const killed = start('file-transfer/client', 'big', target, first, 60_000)
    await stingy.serve(first, 10)
    await killed.kill()
    assert.equal(stingy.wantsMore, false, 'it asks for no more than its credit')
    assert.deepEqual(
      stingy.asked,
      Array.from({ length: 10 + CREDIT }, (_, index) => index * CHUNK_BYTES),
    )
    stingy.close()

    // The client may have written fewer chunks than were sent
    const { size } = statSync(`${target}.part`)
    const dying = new ThrottledServer(context, content)
    const client = start('file-transfer/client', 'big', target, second, 3000, 100)
    await dying.serve(second, 10)
    dying.close()
    assert.equal(dying.asked[0], size)
    await client.line(/connecting again/)
    const server = start('file-transfer/server', folder, second)
    await client.endsWith(0)
    assert.equal(
      await client.line(/.* already downloaded$/),
      `client: ${size} of ${content.length} bytes already downloaded`,
    )
    const starts = client.lines.map((each) => Number(/client: (\d+) of/.exec(each)?.[1] ?? 0))
    assert.ok(Math.max(...starts) > size, 'it did not begin anew')
    assert.ok(readFileSync(target).equals(content))
    assert.equal(existsSync(`${target}.part`), false)

    const other = start('file-transfer/client', '../big', join(folder, 'x'), second, 60_000)
    await other.endsWith(1)
    assert.deepEqual(other.lines, ['client: server error: there is no such file'])
    await server.end()
  })

  it('fails if the file has changed since the partial download', async () => {
    const folder = newFolder()
    const [address = ''] = createIpcAddresses(1)
    writeFileSync(join(folder, 'file'), 'the second version')
    writeFileSync(join(folder, 'copy.part'), 'the first')
    const server = start('file-transfer/server', folder, address)
    const client = start('file-transfer/client', 'file', join(folder, 'copy'), address, 60_000)
    await client.endsWith(1)
    assert.match(client.lines.at(-1) ?? '', /changed during the transfer; download it again/)
    assert.equal(existsSync(join(folder, 'copy')), false)
    const again = start('file-transfer/client', 'file', join(folder, 'copy'), address, 60_000)
    await again.endsWith(0)
    assert.equal(readFileSync(join(folder, 'copy'), 'utf8'), 'the second version')
    await server.end('SIGINT')
  })

  it("computes a file's digest again after a read error", async () => {
    const folder = newFolder()
    const [address = ''] = createIpcAddresses(1)
    const path = join(folder, 'later')
    // Even root cannot read a folder as a file. It is then replaced by a file with the same name, size and
    // time
    mkdirSync(path)
    const time = new Date(1_000_000_000_000)
    utimesSync(path, time, time)
    const { size } = statSync(path)
    const server = start('file-transfer/server', folder, address)
    const refused = start('file-transfer/client', 'later', join(folder, 'copy'), address, 60_000)
    await refused.endsWith(1)
    assert.match(refused.lines.at(-1) ?? '', /server error: EISDIR/)
    rmdirSync(path)
    writeFileSync(path, 'x'.repeat(size))
    utimesSync(path, time, time)
    const client = start('file-transfer/client', 'later', join(folder, 'copy'), address, 60_000)
    await client.endsWith(0)
    assert.equal(readFileSync(join(folder, 'copy'), 'utf8'), 'x'.repeat(size))
    await server.end()
  })
})
