/**
 * `fault-network server <address> <address>`, `fault-network client <address> <address>`: two connections,
 * the first with heartbeats and the second without. The client sends each line of stdin as a request over the
 * first. Both print their events.
 */
import { writeSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { Dealer, Router, type Socket } from '../../../../src/index.ts'

const [, , role = '', ...addresses] = process.argv
const beats = { heartbeatInterval: 100, heartbeatTimeout: 1500, receiveHighWaterMark: 0 }
const reconnects = { linger: 0, reconnectInterval: 20, connectTimeout: 500 }

function printLine(text: string): void {
  writeSync(1, `${text}\n`)
}

function printEvents(socket: Socket, name: string): void {
  for (const type of ['accept', 'connect', 'disconnect'] as const)
    socket.events.on(type, () => printLine(`${name} ${type}`))
}

async function serve(): Promise<void> {
  const sockets = { beating: new Router(beats), plain: new Router() }
  const bound: string[] = []
  for (const [index, [name, socket]] of Object.entries(sockets).entries()) {
    printEvents(socket, name)
    bound.push(await socket.bind(addresses[index] ?? ''))
  }
  printLine(`bound ${bound.join(' ')}`)
  const answer = async (router: Router) => {
    for await (const message of router) await router.send(message)
  }
  await Promise.all(Object.values(sockets).map(answer))
}

async function ask(): Promise<void> {
  const sockets = { beating: new Dealer({ ...beats, ...reconnects }), plain: new Dealer(reconnects) }
  for (const [index, [name, socket]] of Object.entries(sockets).entries()) {
    printEvents(socket, name)
    socket.connect(addresses[index] ?? '')
    await socket.send('hello')
    printLine(`${name} ${String(await socket.receive())}`)
  }
  const print = async () => {
    for await (const [text] of sockets.beating) printLine(`answer ${String(text)}`)
  }
  void print()
  for await (const line of createInterface(process.stdin)) await sockets.beating.send(line)
}

await (role === 'server' ? serve() : ask())
