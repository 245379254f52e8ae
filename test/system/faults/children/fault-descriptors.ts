/**
 * A server that runs out of descriptors: `fault-descriptors <address of another server>`. It replies to
 * requests, and takes the commands `exhaust`, `release` and `end` from stdin.
 */
import { closeSync, openSync, writeSync } from 'node:fs'
import { createInterface } from 'node:readline'
import koffi from 'koffi'
import {
  Authenticator,
  Context,
  Dealer,
  Gossip,
  Pull,
  Router,
  zbeacon,
  zctx,
  zmonitor,
  zmq,
  zproxy,
  zsock,
  zsocket,
  zsys,
} from '../../../../src/index.ts'

const [, , elsewhere = ''] = process.argv
const RLIMIT_NOFILE = 7
const opened: number[] = []
const setrlimit = koffi.load(null).func('int setrlimit(int, void *)')

function printLine(text: string): void {
  writeSync(1, `${text}\n`)
}

function exhaust(): void {
  try {
    for (;;) opened.push(openSync('/dev/null', 'r'))
  } catch {
    printLine('exhausted')
  }
}

/** Tries each operation that needs a new descriptor, and prints the outcome. */
async function tryToOpen(): Promise<void> {
  const wishes: Record<string, () => unknown> = {
    'a context': () => new Pull({ context: new Context() }),
    'a socket': () => new Pull(),
    bind: () => spare.bind('tcp://127.0.0.1:*'),
    bindSync: () => spare.bindSync('ipc://*'),
    'connect from': () => spareDealer.connect('tcp://127.0.0.1:0;127.0.0.1:9'),
    'zsock.new': () => zsock.new(zmq.PULL),
    'zsock.newPull': () => zsock.newPull('tcp://127.0.0.1:*'),
    'zsock.bind': () => zsock.bind(old, 'tcp://127.0.0.1:*'),
    'zsock.attach': () => zsock.attach(old, '@tcp://127.0.0.1:*,@ipc://*', 'bind'),
    'zsocket.bind': () => zsocket.bind(older, 'tcp://127.0.0.1:*'),
    events: () => spare.events,
    'a monitor': () => zmonitor.new(older),
    'an authenticator': () => new Authenticator(),
    'a proxy': () => zproxy.new(),
    'a gossip node': () => new Gossip(),
    'a beacon of CZMQ': () => zbeacon.new(9999),
    'a log': () => zsys.setLogsender('tcp://127.0.0.1:9'),
  }
  for (const [name, wish] of Object.entries(wishes)) {
    try {
      await wish()
      printLine(`done: ${name}`)
    } catch (error) {
      printLine(`${name} ${(error as { code?: string }).code}`)
    }
  }
  printLine('wanted')
}

const old = zsock.new(zmq.PULL)
const older = zsocket.new(zctx.new(), zmq.PULL)
const spare = new Pull()
const spareDealer = new Dealer({ linger: 0 })
const server = new Router()
server.events.on('accept:error', ({ error }) => printLine(`accept:error ${error.code}`))
const client = new Dealer({ linger: 0, reconnectInterval: 10 })
client.events.on('disconnect', () => printLine('disconnected'))
client.connect(elsewhere)
await client.send('hello')
printLine(`bound ${await server.bind('tcp://127.0.0.1:*')}`)
if (setrlimit(RLIMIT_NOFILE, BigUint64Array.of(200n, 200n)) !== 0) throw new Error('setrlimit failed')

const serving = (async () => {
  for await (const [from, question] of server) await server.send([from ?? null, question ?? null])
})()
const commands: Record<string, () => unknown> = {
  exhaust,
  want: tryToOpen,
  release: () => {
    for (const each of opened.splice(0)) closeSync(each)
    printLine('released')
  },
  'say hello': () => client.send('hello again'),
  end: async () => {
    // A socket that failed to bind or connect can do so later
    printLine(`bind ${(await spare.bind('tcp://127.0.0.1:*')).replace(/\d+$/, 'port')}`)
    for (const each of [spare, spareDealer, client, server]) each.close()
    await serving
    process.exit()
  },
}
for await (const line of createInterface(process.stdin)) await commands[line]?.()
