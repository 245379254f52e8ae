import { once } from 'node:events'
import { type Socket, type SocketType, socket } from '../../src/v5-compat.ts'

/** Returns a function that creates sockets, which are closed after each test. */
export function useSockets(): (type: SocketType, options?: Record<string, unknown>) => Socket {
  const made: Socket[] = []
  afterEach(() => {
    for (const each of made.splice(0)) each.close()
  })
  return (type, options) => {
    const one = socket(type, { linger: 0, ...options })
    made.push(one)
    return one
  }
}

/** Binds one socket to a free port, and connects the other one. */
export function join(bound: Socket, connected: Socket): void {
  connected.connect(String(bound.bindSync('tcp://127.0.0.1:*').last_endpoint))
}

/** Resolves to the next messages, each with its frames joined by a space. */
export function collect(from: Socket, count: number): Promise<string[]> {
  const messages: string[] = []
  return new Promise((resolve) => {
    from.on('message', function listener(...frames: Buffer[]) {
      if (messages.push(frames.join(' ')) < count) return
      from.off('message', listener)
      resolve(messages)
    })
  })
}

/** Resolves to the message of the next warning, which is not printed. */
export async function nextWarning(): Promise<string> {
  const listeners = process.listeners('warning')
  process.removeAllListeners('warning')
  const [warning] = (await once(process, 'warning')) as [Error]
  for (const each of listeners) process.on('warning', each)
  return warning.message
}
