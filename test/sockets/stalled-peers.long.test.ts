import assert from 'node:assert/strict'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { Publisher, Subscriber } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'
import { temporaryFolder } from '../helpers/folder.ts'
import { isLinux } from '../helpers/linux.ts'
import { describePatched } from '../helpers/patched.ts'
import { freePort } from '../helpers/port.ts'
import { itConcurrently } from '../helpers/together.ts'

const COUNT = 200
const SIZE = 10_000
/** With the small buffer, most messages stay in libzmq's queue. With the large one, they fit into the system's. */
const SEND_BUFFERS = { 'its queue': 65_536, "the system's buffer": 4_000_000 }
const BEYOND_LIMIT_MS = 11_000
/** A second backlog exceeds this mark, so the publisher drops messages for its subscribers. */
const OVERFLOWING = { sendHighWaterMark: COUNT }

function subscribe(address: string): Subscriber {
  const subscriber = new Subscriber({ receiveHighWaterMark: 1, receiveBufferSize: 8192, linger: 0 })
  subscriber.subscribe()
  subscriber.connect(address)
  return subscriber
}

/** Publishes a backlog for two subscribers, and calls `check` with them. */
async function publish(
  options: { noDrop?: boolean; sendHighWaterMark?: number },
  check: (feed: Publisher, reader: Subscriber, other: Subscriber) => Promise<void>,
): Promise<void> {
  using feed = new Publisher({ sendBufferSize: SEND_BUFFERS['its queue'], ...options })
  const address = await feed.bind('tcp://127.0.0.1:*')
  using reader = subscribe(address)
  using other = subscribe(address)
  await feed.waitForPeers(2)
  await feed.sendMany(Array(COUNT).fill('x'.repeat(SIZE)))
  await check(feed, reader, other)
}

async function readAll(subscriber: Subscriber, pauseMs = 0): Promise<void> {
  for (let count = 0; count < COUNT; count++) {
    await subscriber.receive({ timeout: 60_000 })
    if (pauseMs > 0) await pause(pauseMs)
  }
}

const waitsForPausedSubscribers = (options: Parameters<typeof publish>[0]) => () =>
  publish(options, async (feed, reader, other) => {
    const ending = feed.end()
    await pause(BEYOND_LIMIT_MS)
    assert.ok(!feed.closed)
    await Promise.all([ending, readAll(reader), readAll(other)])
  })

/** Runs a publisher with one stuck subscriber, and checks what it prints apart from its wait. */
const exits = (sendBufferSize: number, ending: string, line: RegExp) => async (): Promise<void> => {
  const address = `tcp://127.0.0.1:${await freePort('tcp')}`
  using _stuck = subscribe(address)
  const { code, stderr } = await runCode(`import { Publisher } from '$src/index.ts'
    const feed = new Publisher({ sendBufferSize: ${sendBufferSize} })
    await feed.bind('${address}')
    await feed.waitForPeers(1)
    await feed.sendMany(Array(${COUNT}).fill('x'.repeat(${sendBufferSize > 65_536 ? SIZE / 10 : SIZE})))
    ${ending}`)
  assert.equal(code, 0, stderr)
  assert.match(stderr.replaceAll(/^czmq: waiting.*\n/gm, ''), line)
}

/** Runs a client whose server is stopped after their handshake. */
async function leaveFrozenServer(): Promise<void> {
  const address = `ipc://${join(temporaryFolder(), 'server')}`
  const bound = Promise.withResolvers<number | undefined>()
  const server = runCode(
    `import { Router } from '$src/index.ts'
    const server = new Router()
    await server.bind('${address}')
    console.log('bound')
    await server.receive({ timeout: 170_000 })
    await server.receive({ timeout: 170_000 })`,
    { deadline: 175_000, onOutput: (_, { pid }) => bound.resolve(pid) },
  )
  const pid = Number(await bound.promise)

  try {
    const { code, stderr } = await runCode(`import { readFileSync } from 'node:fs'
      import { Dealer } from '$src/index.ts'
      const client = new Dealer()
      client.connect('${address}')
      await client.waitForPeers(1)
      process.kill(${pid}, 'SIGSTOP')
      while (!readFileSync('/proc/${pid}/status', 'utf8').includes('(stopped)')) await client.receive({ timeout: 10 }).catch(() => {})
      await client.send('request')
      client.close()`)
    assert.equal(code, 0)
    assert.match(stderr, /messages may be lost: \d+ bytes were undelivered/)
  } finally {
    process.kill(pid, 'SIGKILL')
    await server
  }
}

if (isLinux)
  describePatched('a peer that has stopped reading', function () {
    this.timeout(180_000)
    itConcurrently({
      'does not keep a Dealer with a small request over ipc from exiting': leaveFrozenServer,

      "does not block a Publisher's end, which still serves a slow subscriber": () =>
        publish(OVERFLOWING, async (feed, reader) => {
          await feed.sendMany(Array(COUNT).fill('x'.repeat(SIZE)))
          await Promise.all([feed.end({ timeout: 120_000 }), readAll(reader, BEYOND_LIMIT_MS / COUNT)])
        }),
      'does not block it after an unbind': () =>
        publish(OVERFLOWING, async (feed) => {
          await feed.sendMany(Array(COUNT).fill('x'.repeat(SIZE)))
          await feed.unbind(String(feed.lastEndpoint))
          await feed.end({ timeout: 120_000 })
        }),
      'is awaited with noDrop': waitsForPausedSubscribers({ noDrop: true }),
      'is awaited without a high-water mark': waitsForPausedSubscribers({ sendHighWaterMark: 0 }),
      "does not block a Publisher's exit with the system's buffer": exits(
        SEND_BUFFERS["the system's buffer"],
        '',
        /^czmq: messages may be lost.*\n$/,
      ),
    })
  })
