import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { watch } from 'node:fs/promises'
import { join } from 'node:path'
import { Push } from '../../src/index.ts'
import { until } from '../helpers/until.ts'
import { createIpcAddresses, endPrograms, newFolder, start } from './program.ts'

/** Returns the line numbers of each source in order, and the numbers that are reported as missing. */
function readLog(file: string): Map<string, { lines: number[]; missing: number[] }> {
  const sources = new Map<string, { lines: number[]; missing: number[] }>()
  for (const line of readFileSync(file, 'utf8').trimEnd().split('\n')) {
    const match = /^(\S+) (?:(\d+) something has happened at \S+|missing (\d+) to (\d+))$/.exec(line)
    assert.ok(match, line)
    const [, name = '', number, from, to] = match
    const source = sources.get(name) ?? { lines: [], missing: [] }
    sources.set(name, source)
    if (number) source.lines.push(Number(number))
    else for (let each = Number(from); each <= Number(to); each++) source.missing.push(each)
  }
  return sources
}

/** Waits until the log has a line from each of the sources `a.1` to `a.5` after its first `size` bytes. */
async function waitUntilWritten(file: string, size = 0): Promise<void> {
  for await (const _ of watch(file, { signal: AbortSignal.timeout(40_000) })) {
    const text = readFileSync(file, 'utf8').slice(size)
    if ([1, 2, 3, 4, 5].every((each) => text.includes(`\na.${each} `))) return
  }
}

describe('the logger example', () => {
  afterEach(endPrograms)

  it('writes all lines from many sources, in order per source', async () => {
    const [address = ''] = createIpcAddresses(1)
    const file = join(newFolder(), 'log')
    const logger = start('logger/logger', file, address)
    const sources = ['a', 'b'].map((name) => start('logger/source', name, 100, 40, address))
    await Promise.all(sources.map((each) => each.endsWith(0, { mayWait: true })))
    // The last lines may still be in transit when their source exits
    await until(() => readFileSync(file, 'utf8').split('\n').length > 200 * 40, { interval: 50 })
    await logger.end()
    const expected = Array.from({ length: 40 }, (_, index) => index + 1)
    const log = readLog(file)
    assert.equal(log.size, 200)
    for (const source of log.values()) assert.deepEqual(source, { lines: expected, missing: [] })
  })

  it('reports lines missed while the logger was down, and loses no line when a source is killed', async () => {
    const [address = ''] = createIpcAddresses(1)
    const file = join(newFolder(), 'log')
    const logger = start('logger/logger', file, address)
    const source = start('logger/source', 'a', 5, 1_000_000, address, 1)
    await logger.printed(1)
    await waitUntilWritten(file)
    await logger.kill()
    const size = readFileSync(file).length
    const anew = start('logger/logger', file, address)
    await waitUntilWritten(file, size)
    await source.kill()
    await anew.end('SIGINT')
    const log = readLog(file)
    assert.equal(log.size, 5)
    for (const { lines, missing } of log.values()) {
      const all = [...lines, ...missing].sort((one, other) => one - other)
      assert.deepEqual(
        lines,
        [...lines].sort((one, other) => one - other),
      )
      assert.deepEqual(
        all,
        Array.from({ length: all.length }, (_, index) => index + 1),
      )
    }
  })

  it('reports lost lines only when a later line of their source arrives', async () => {
    const [address = ''] = createIpcAddresses(1)
    const file = join(newFolder(), 'log')
    const logger = start('logger/logger', file, address)
    await logger.printed(1)
    using socket = new Push({ linger: 0 })
    socket.connect(address)
    // Both sources have lost their lines 2 and 3
    for (const line of ['a 1', 'b 1', 'b 4'])
      await socket.send([...line.split(' '), 'something has happened at once'])
    await until(() => readFileSync(file, 'utf8').includes('b 4 '))
    await logger.end()
    assert.deepEqual(Object.fromEntries(readLog(file)), {
      a: { lines: [1], missing: [] },
      b: { lines: [1, 4], missing: [2, 3] },
    })
  })

  it('does not append to a truncated last line of the log', async () => {
    const folder = newFolder()
    const begun = { whole: 'a.1 1 something has happened at once\n', cut: 'a.1 23' }
    for (const [name, cut] of [
      ['begun', begun.whole + begun.cut],
      ['nothing-whole', begun.cut],
    ] as const) {
      const [address = ''] = createIpcAddresses(1)
      const file = join(folder, name)
      writeFileSync(file, cut)
      const logger = start('logger/logger', file, address)
      await logger.printed(1)
      const source = start('logger/source', 'a', 1, 3, address)
      await source.endsWith(0)
      await until(() => readFileSync(file, 'utf8').includes('a.1 3 '))
      await logger.end()
      const text = readFileSync(file, 'utf8')
      assert.ok(text.startsWith(`${name === 'begun' ? begun.whole : ''}a.1 1 something`), text)
      assert.deepEqual(readLog(file).get('a.1')?.missing, [])
      assert.deepEqual(readLog(file).get('a.1')?.lines.slice(-3), [1, 2, 3])
    }
  })
})
