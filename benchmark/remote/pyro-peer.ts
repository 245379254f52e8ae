// The Node side of pyro.ts. As a server, it prints its address. As a caller, it reads a count from each line
// of stdin, makes that many calls, and prints its CPU time in microseconds.
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { createInterface } from 'node:readline'
import type * as Remote from '@czmq/remote'
import type * as Pyro from '@czmq/remote/pyro'
import { load } from './contestant.ts'

interface Bench {
  add(a: number, b: number): number
  echo(value: unknown): unknown
}

const { Context, Daemon, Nameserver } = await load<typeof Remote>('@czmq/remote')
const { PyroClient, PyroGateway } = await load<typeof Pyro>('@czmq/remote/pyro')
const [, , kind = '', address = '', serializer, work] = process.argv

const servers: Record<string, () => Promise<string>> = {
  async service() {
    const names = await Nameserver.start({ address: 'tcp://127.0.0.1:*' })
    const daemon = await Daemon.start({ address: 'tcp://127.0.0.1:*', nameserver: names.address })
    daemon.provide('bench', { add: (a: number, b: number) => a + b })
    await daemon.registered
    return `${daemon.address} ${names.address}`
  },
  async gateway() {
    return (await PyroGateway.start({ context: new Context({ nameserver: address }) })).uri('bench')
  },
  async echo() {
    const server = createServer({ noDelay: true }, (socket) =>
      socket.on('data', (data) => socket.write(data)),
    )
    await once(server.listen(0, '127.0.0.1'), 'listening')
    return String((server.address() as AddressInfo).port)
  },
}

function createCaller(): () => Promise<unknown> {
  if (kind === 'net') {
    const socket = connect({ host: '127.0.0.1', port: Number(address), noDelay: true })
    let onReply: (data: unknown) => void = () => undefined
    socket.on('data', (data) => onReply(data))
    return () =>
      new Promise((resolve) => {
        onReply = resolve
        socket.write('1 2')
      })
  }
  const bench =
    kind === 'own'
      ? new Context().connect<Bench>(address, 'bench')
      : new PyroClient({ serializer: serializer as 'serpent', timeout: 60_000 }).proxy<Bench>(address)
  if (work === 'add') return () => bench.add(1, 2)
  const value = work === 'bytes' ? randomBytes(2 ** 20) : Array.from({ length: 100_000 }, Math.random)
  return () => bench.echo(value)
}

const serve = servers[kind]
if (serve) console.log(await serve())
const call = serve ? undefined : createCaller()
for await (const line of createInterface({ input: process.stdin })) {
  await repeat(Number(line))
  const { user, system } = process.cpuUsage()
  console.log(String(user + system))
}

async function repeat(count: number): Promise<void> {
  for (let left = count; left > 0; left--) await call?.()
}
