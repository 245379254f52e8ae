// Runs the programs of docs/guide/collector.md under load, and restarts the collector.

import assert from 'node:assert/strict'
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, readFileSync, watch, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import { Dealer } from '../../src/index.ts'
import { program } from '../helpers/child.ts'
import { freshFolder } from '../helpers/folder.ts'
import { describeOnLinux } from '../helpers/linux.ts'
import { freePort } from '../helpers/port.ts'
import { filesOf } from './blocks.ts'

const SENDERS = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h']
const LINES_PER_WRITE = 500
/** How often the log changes before the collector is stopped. */
const CHANGES_PER_RUN = 40

interface Running {
  child: ChildProcessWithoutNullStreams
  ended: Promise<{ code: unknown; stderr: string }>
}

const formatLine = (name: string, index: number): string => `${name} ${index} "é\u2028"`

describeOnLinux('the collector of the guide', function () {
  this.timeout(180_000)
  const folder = freshFolder()
  const logPath = (): string => join(folder(), 'log.jsonl')
  const started: Running[] = []
  let address = ''

  beforeEach(async () => {
    address = `tcp://127.0.0.1:${await freePort('tcp')}`
    writeFileSync(logPath(), '')
  })

  afterEach(() => Promise.all(started.splice(0).map((each) => stop(each, 'SIGKILL'))))

  function start(file: string, ...args: string[]): Running {
    const source = (filesOf('collector.md').get(file) ?? '')
      .replace("'czmq'", () => "'$src/index.ts'")
      .replace('tcp://127.0.0.1:5555', address)
    const child = spawn(process.execPath, ['--input-type=module', '--eval', program(source), file, ...args], {
      cwd: folder(),
    })
    const ended = Promise.all([once(child, 'exit'), text(child.stderr)])
    const running = { child, ended: ended.then(([[code], stderr]) => ({ code, stderr })) }
    started.push(running)
    return running
  }

  function stop({ child, ended }: Running, signal: NodeJS.Signals): Running['ended'] {
    child.kill(signal)
    return ended
  }

  /** Feeds a sender as fast as it reads, and resolves to its lines once it has exited. */
  async function ship(name: string, signal: AbortSignal): Promise<string[]> {
    const { child, ended } = start('sender.js')
    const lines: string[] = []
    await pipeline(async function* () {
      do {
        const more = Array.from({ length: LINES_PER_WRITE }, (_, at) => formatLine(name, lines.length + at))
        lines.push(...more)
        yield `${more.join('\n')}\n`
      } while (!signal.aborted)
    }, child.stdin)
    assert.deepEqual(await ended, { code: 0, stderr: '' })
    return lines
  }

  async function waitForLoad(): Promise<void> {
    const watcher = watch(logPath())
    for (let count = 0; count < CHANGES_PER_RUN; count++) await once(watcher, 'change')
    watcher.close()
  }

  function readStoredLines(): string[] {
    const records = readFileSync(logPath(), 'utf8').trimEnd().split('\n')
    return records.flatMap((record) => (JSON.parse(record) as { lines: string[] }).lines)
  }

  for (const [signal, code] of [
    ['SIGTERM', 0],
    ['SIGKILL', null],
  ] as const)
    it(`stores each line once and in order, if ${signal} stops it three times under load`, async () => {
      const input = new AbortController()
      const shipping = Promise.all(SENDERS.map((name) => ship(name, input.signal)))
      for (let run = 0; run < 3; run++) {
        const collector = start('collector.js')
        await waitForLoad()
        assert.deepEqual(await stop(collector, signal), { code, stderr: '' })
      }
      input.abort()
      start('collector.js')

      const shipped = await shipping
      const stored = readStoredLines()
      assert.equal(stored.length, shipped.flat().length)
      for (const [index, name] of SENDERS.entries()) {
        const own = stored.filter((line) => line.startsWith(name))
        assert.ok(own.join('\n') === shipped[index]?.join('\n'), `the lines of ${name} differ`)
      }
    })

  it('confirms a stored batch without storing it again, and replaces a half-written one', async () => {
    appendFileSync(logPath(), '{"sender":"a","number":1,"lines":["one"]}\n{"sender":"a","number":2,"li')
    start('collector.js')
    using sender = new Dealer({ linger: 0 })
    sender.connect(address)
    for (const batch of [
      ['a', '1', 'one'],
      ['a', '2', 'two'],
      ['a', '2', 'two'],
      // The next run of cron.js, if the confirmation was lost and the file has grown
      ['a', '3', 'two', 'three'],
    ]) {
      await sender.send(batch)
      assert.equal(String(await sender.receive()), 'stored')
    }
    assert.deepEqual(readStoredLines(), ['one', 'two', 'three'])
  })

  it('gets each line from cron.js once, even if a rotated file begins with the same header', async () => {
    start('collector.js')
    // A receive waits only 10 s, so the collector must be running
    using probe = new Dealer({ linger: 0 })
    probe.connect(address)
    await probe.send(['probe', '0'])
    await probe.receive()

    for (const content of ['header\na\nb\n', 'header\nc\n', 'header\nc\nd\ne\n']) {
      writeFileSync(join(folder(), 'app.log'), content)
      assert.deepEqual(await start('cron.js', 'web1', 'app.log').ended, { code: 0, stderr: '' })
    }
    assert.deepEqual(readStoredLines(), ['header', 'a', 'b', 'header', 'c', 'd', 'e'])
  })
})
