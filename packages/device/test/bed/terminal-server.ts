import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'

/** A device whose users go on to others by `telnet host port`, as on a router. */
export interface TerminalServer {
  readonly port: number
  /** The lines that were typed at its own prompt. */
  readonly typed: readonly string[]
  stop(): Promise<void>
}

export async function startTerminalServer(prompt: string): Promise<TerminalServer> {
  const typed: string[] = []
  const sockets = new Set<Socket>()
  const server = createServer((socket) => {
    sockets.add(socket.setNoDelay(true).on('error', () => {}))
    void serve(socket, prompt, typed)
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const address = server.address()
  return {
    port: typeof address === 'object' && address !== null ? address.port : 0,
    typed,
    stop: async () => {
      for (const socket of sockets) socket.destroy()
      server.close()
      await once(server, 'close')
    },
  }
}

async function serve(socket: Socket, prompt: string, typed: string[]): Promise<void> {
  while (!socket.destroyed) {
    socket.write(`\r\n${prompt}`)
    const line = await readLine(socket)
    typed.push(line)
    const [, host, port] = /^telnet (\S+) (\d+)$/.exec(line) ?? []
    if (port === undefined) socket.write(line === '' ? '' : '% Unknown command\r\n')
    else await forwardConnection(socket, String(host), Number(port))
  }
}

async function forwardConnection(socket: Socket, host: string, port: number): Promise<void> {
  socket.write(`Trying ${host}, ${port} ... `)
  const next = connect(port, '127.0.0.1').setNoDelay(true)
  try {
    await once(next, 'connect')
  } catch {
    socket.write('\r\n% Connection refused by remote host\r\n')
    return
  }
  socket.write('Open\r\n')
  const forward = (bytes: Buffer) => void next.write(bytes)
  const end = () => next.destroy()
  socket.on('data', forward).once('close', end)
  next.on('data', (bytes) => socket.write(bytes)).on('error', () => {})
  await once(next, 'close')
  socket.off('data', forward).off('close', end)
  socket.write(`\r\n[Connection to ${host} closed by foreign host]`)
}

/** What is typed up to a return, with its echo. */
function readLine(socket: Socket): Promise<string> {
  return new Promise((resolve) => {
    let line = ''
    const read = (bytes: Buffer) => {
      const text = String(bytes).replaceAll('\0', '')
      line += text
      socket.write(text.replaceAll('\r', '\r\n'))
      if (!line.includes('\r')) return
      socket.off('data', read).off('close', finish)
      resolve(line.replace(/\r.*/s, ''))
    }
    const finish = () => resolve('')
    socket.on('data', read).once('close', finish)
  })
}
