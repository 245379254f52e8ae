/** Runs the examples at large scale: `npm test -- examples`. */
import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { closeSync, createReadStream, openSync, readFileSync, statSync, writeSync } from 'node:fs'
import { watch } from 'node:fs/promises'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { Forwarder } from '../helpers/forwarder.ts'
import { itOnLinux } from '../helpers/linux.ts'
import { createIpcAddresses, endPrograms, newFolder, type Program, start } from './program.ts'

const MIB = 1024 * 1024

/** Writes a file of distinct blocks, and returns its digest. */
function writeBlocks(file: string, blocks: number): string {
  const hash = createHash('sha256')
  const descriptor = openSync(file, 'w')
  const block = Buffer.alloc(MIB)
  for (let number = 0; number < blocks; number++) {
    block.fill(`block ${number} `)
    writeSync(descriptor, block)
    hash.update(block)
  }
  closeSync(descriptor)
  return hash.digest('hex')
}

async function digestOf(file: string): Promise<string> {
  const hash = createHash('sha256')
  await pipeline(createReadStream(file), hash)
  return hash.digest('hex')
}

/** Returns the peak memory of a running process, in bytes. */
function peakOf({ child }: Program): number {
  const status = readFileSync(`/proc/${child.pid}/status`, 'utf8')
  return Number(/^VmHWM:\s+(\d+) kB$/m.exec(status)?.[1]) * 1024
}

describe('the examples at large scale', function () {
  this.timeout(300_000)
  const link = new Forwarder()
  afterEach(endPrograms)
  after(() => link.close())

  itOnLinux('send a 512 MiB file in little memory while the client is killed repeatedly', async () => {
    const folder = newFolder()
    const size = 512 * MIB
    const digest = writeBlocks(join(folder, 'big'), 512)
    const target = join(folder, 'copy')
    const server = start('file-transfer/server', folder, 'tcp://127.0.0.1:*')
    const address = await server.line(/at (.*)/)
    // The data passes through this process, so that a client cannot finish while the test is delayed
    link.backends = [address]
    const linkAddress = await link.start()
    let kills = 0
    for (const part of [50, 150, 300]) {
      const client = start('file-transfer/client', 'big', target, linkAddress, 60_000)
      await client.line(/bytes already downloaded/)
      for await (const _ of watch(`${target}.part`, { signal: AbortSignal.timeout(60_000) }))
        if (statSync(`${target}.part`).size >= part * MIB) break
      if (statSync(`${target}.part`).size < size) kills++
      assert.ok(peakOf(client) < 200 * MIB, `the client has had ${peakOf(client)} bytes`)
      await client.kill()
    }
    assert.equal(kills, 3)
    await start('file-transfer/client', 'big', target, address, 60_000).endsWith(0)
    assert.ok(peakOf(server) < 200 * MIB, `the server has had ${peakOf(server)} bytes`)
    assert.equal(await digestOf(target), digest)
    await server.end()
  })

  it('reply to every request once while workers are killed repeatedly', async () => {
    const [address = ''] = createIpcAddresses(1)
    const broker = start('majordomo/broker', address, 300)
    const worker = () => start('majordomo/worker', address, 'capitals', 5, 300)
    const workers = [worker(), worker(), worker()]
    const clients = [1, 2, 3].map(() => start('majordomo/client', address, 'capitals', 1500, 100))
    let asked = 0
    const ask = (): void => {
      for (const each of clients) each.say(`q${asked}`)
      asked++
    }
    while (asked < 100) ask()
    for (let kill = 0; kill < 6; kill++) {
      const victim = workers.shift() ?? assert.fail()
      // Kill it just after it has started a request
      const seen = victim.lines.length
      const working = victim.line(/working/, seen)
      while (victim.lines.length === seen) {
        ask()
        await Promise.race([working, Promise.all(clients.map((each) => each.printed(asked)))])
      }
      await victim.kill()
      workers.push(worker())
    }
    for (const each of clients) each.finish()
    await Promise.all(clients.map((each) => each.endsWith(0)))
    const expected = Array.from({ length: asked }, (_, question) => `q${question}: Q${question}`)
    for (const { lines } of clients) assert.deepEqual(lines, expected)
    await Promise.all([...workers, broker].map((each) => each.end()))
  })
})
