// An agent with three simulated switches, of which one hangs up.

import { once } from 'node:events'
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net'
import { createInterface } from 'node:readline'
import { type Device, Inventory } from '@czmq/device'
import { Agent } from '@czmq/device/agent'

const SWITCHES: Record<string, (socket: Socket) => void> = {
  'core-1': (socket) => converse(socket, 'core-1#', 'Model C9300-48P\r\nVersion 17.9.4'),
  'edge-1': (socket) => converse(socket, 'edge-1#', 'Model C9200-24T\r\nVersion 17.6.5'),
  'edge-2': (socket) => socket.end(),
}

function converse(socket: Socket, prompt: string, version: string): void {
  socket.write(prompt)
  createInterface({ input: socket })
    .on('error', () => socket.destroy())
    .on('line', (typed) => {
      // Telnet ends a line with CR and NUL
      const line = typed.replaceAll('\0', '')
      if (line === 'exit') socket.end()
      else socket.write(`${line}\r\n${line === 'show version' ? `${version}\r\n` : ''}${prompt}`)
    })
}

async function facts(device: Device): Promise<Record<string, unknown>> {
  const text = await device('show version')
  return { model: /Model (\S+)/.exec(text)?.[1], version: /Version (\S+)/.exec(text)?.[1] }
}

export async function startAgent(nameserver: string, address: string): Promise<AsyncDisposable> {
  const servers: Server[] = []
  const targets = Object.entries(SWITCHES).map(async ([name, accept]) => {
    const server = createServer((socket) => accept(socket.on('error', () => socket.destroy()).resume()))
    servers.push(server)
    await once(server.listen(0, '127.0.0.1'), 'listening')
    return { name, url: `telnet://127.0.0.1:${(server.address() as AddressInfo).port}/cisco-ios` }
  })
  const devices = Inventory.of(await Promise.all(targets))
  const agent = await Agent.start({
    nameserver,
    address,
    service: '/agent/lab/1',
    metadata: ['network'],
    devices,
    facts,
  })
  return {
    async [Symbol.asyncDispose]() {
      await agent.close()
      for (const each of servers) each.close()
    },
  }
}
