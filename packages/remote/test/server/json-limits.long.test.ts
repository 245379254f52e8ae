import assert from 'node:assert/strict'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { mock } from 'node:test'
import v8 from 'node:v8'
import { Dealer } from 'czmq'
import { CODES } from '../../src/common/errors.ts'
import type { Header } from '../../src/protocol/messages.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { Program } from '../helpers/programs.ts'

const COMMAND = join(import.meta.dirname, '../../dist/cli/main.js')
const HELLO = '{"version":"2.0"}'

describe('large JSON at a daemon', () => {
  const { daemon: start, context, also } = useFixtures()
  afterEach(() => mock.restoreAll())

  function connect(address: string): (command: string, header: string | Buffer) => Promise<Header> {
    const dealer = also(new Dealer({ linger: 0 }))
    dealer.connect(address)
    return async (command, header) => {
      await dealer.send(['', command, header])
      for (;;) {
        const [, reply, json] = await dealer.receive()
        if (/OK|FAIL|CALL/.test(String(reply))) return JSON.parse(String(json)) as Header
      }
    }
  }

  function countLargeParses(): () => number {
    const parse = mock.method(JSON, 'parse')
    return () => parse.mock.calls.filter((each) => each.arguments[0].length > 100_000).length
  }

  it('is refused unparsed above the limit, with its id, whatever the command', async () => {
    const exchange = connect((await start()).address)
    const count = countLargeParses()
    const header = Buffer.from(`{"args":[{"id":1}],"id":7${',"a":1'.padEnd(2 ** 26)}}`)
    assert.equal((await exchange('HELLO', header)).code, CODES.TOO_LARGE)
    assert.equal((await exchange('CALL', header)).code, CODES.SESSION_EXPIRED)
    await exchange('HELLO', HELLO)
    for (const command of ['CALL', 'CAST', 'BATCH', 'PART', 'CANCEL', 'NEXT', 'DROP', 'PING']) {
      const { id, code } = await exchange(command, header)
      assert.deepEqual([id, code], [7, CODES.TOO_LARGE], command)
    }
    assert.equal(count(), 0)
  })

  it('fails the callback whose reply is above the limit', async () => {
    const daemon = await start()
    daemon.provide('com.foo.it', { ask: (callback: () => Promise<unknown>) => callback().catch(String) })
    const exchange = connect(daemon.address)
    await exchange('HELLO', HELLO)
    const args = [{ $: 'ref', v: { function: 1 } }]
    const { id } = await exchange(
      'CALL',
      JSON.stringify({ id: 9, interface: 'com.foo.it', method: 'ask', args }),
    )
    const { result } = await exchange('OK', `{"id":${id},"code":0${' '.repeat(2 ** 26)}}`)
    assert.match(String(result), /^TooLarge/)
  })

  it('is parsed once in a ZeroJSON 1.0 call, and in a refused message', async () => {
    const exchange = connect((await start()).address)
    const count = countLargeParses()
    for (const command of ['CALL', 'HELLO']) await exchange(command, `{${' '.repeat(200_000)}}`)
    assert.equal(count(), 2)
  })

  it('is accepted if its values fit into the heap without its text', async () => {
    const daemon = await start()
    daemon.provide('com.foo.it', { count: (value: string | object[]) => value.length })
    const proxy = context().connect<{ count(value: unknown): number }>(daemon.address, 'com.foo.it')
    // With a real heap of this size, the result would depend on when V8 collects garbage
    const heap = mock.method(v8, 'getHeapStatistics', () => ({ heap_size_limit: 2 ** 21 }))
    syncBuiltinESMExports()
    try {
      assert.equal(await proxy.count('x'.repeat(3e6)), 3e6)
      await assert.rejects(async () => proxy.count(Array(6e5).fill(0)), { name: 'TooLarge' })
    } finally {
      heap.mock.restore()
      syncBuiltinESMExports()
    }
  })

  it('is refused below the limit only if it cannot fit into the heap', async () => {
    const echo = also(new Program(process.execPath, ['--max-old-space-size=64', COMMAND, 'echo']))
    const [address = ''] = /tcp:\S+/.exec(await echo.readLine()) ?? []
    const exchange = connect(address)
    const send = async (items: string) =>
      (await exchange('CALL', `{"interface":"org.czmq.echo","method":"echo","args":{"value":[${items}1]}}`))
        .code
    for (const items of ['{},'.repeat(1.1e6), '[ ],'.repeat(2e6), '0,'.repeat(9e6), '['.repeat(2e6)])
      assert.equal(await send(items), CODES.TOO_LARGE)
    for (const items of ['{},'.repeat(4e5), `"\\"${'{},'.repeat(2e6)}",`]) assert.equal(await send(items), 0)
    const proxy = context().connect<{ echo(value: unknown): unknown }>(address, 'org.czmq.echo')
    await assert.rejects(async () => proxy.echo(Array.from({ length: 1.1e6 }, () => ({}))), {
      name: 'TooLarge',
      message: /heap has 64 MiB/,
    })
    assert.equal(await proxy.echo(1), 1)
  })
})
