import type { CallOptions } from '../../src/index.ts'
import { TRACEPARENT } from './cell.ts'
import { INTERFACE, type Service } from './service.ts'

/**
 * Returns a proxy that calls the service through an HTTP gateway. With `connection: close`, a body ends with
 * its connection, as it does behind nginx.
 */
export function createHttpProxy(url: string, options: CallOptions, headers: Record<string, string>): Service {
  const request = async (method: string, args: unknown[]): Promise<unknown> => {
    const bytes = Buffer.isBuffer(args[0]) ? new Uint8Array(args[0]) : undefined
    const response = await fetch(`${url}call/${INTERFACE}/${method}`, {
      method: 'POST',
      signal: options.signal ?? null,
      body: bytes ?? JSON.stringify(args),
      headers: {
        'content-type': bytes ? 'application/octet-stream' : 'application/json',
        traceparent: TRACEPARENT,
        connection: 'close',
        ...headers,
      },
    })
    return readResult(response)
  }
  const createMethod =
    (method: string) =>
    (...args: unknown[]) => {
      const result = request(method, args)
      return Object.assign(result, {
        async *[Symbol.asyncIterator]() {
          yield* (await result) as AsyncIterable<unknown>
        },
      })
    }
  return new Proxy({} as Service, { get: (_, method) => createMethod(String(method)) })
}

async function readResult(response: Response): Promise<unknown> {
  if (!response.ok) throw new Error(await response.text())
  const type = response.headers.get('content-type') ?? ''
  if (type.includes('ndjson') && response.body) return readItems(response.body)
  return type.includes('json') ? response.json() : Buffer.from(await response.arrayBuffer())
}

async function* readItems(body: AsyncIterable<Uint8Array>): AsyncGenerator<unknown> {
  let rest = ''
  for await (const chunk of body) {
    const lines = (rest + Buffer.from(chunk).toString()).split('\n')
    rest = lines.pop() ?? ''
    for (const line of lines) {
      if (line.startsWith('{"$failure"')) throw new Error(line)
      yield JSON.parse(line)
    }
  }
}
