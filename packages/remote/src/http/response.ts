import { once } from 'node:events'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { finished } from 'node:stream'
import { Busy } from '../common/errors.ts'
import { selectFormat, shouldRetry } from './events.ts'
import { HttpFailure, serialiseFailure, statusOf } from './failure.ts'
import { isStream, toPlainJson } from './plain-json.ts'

export const JSON_TYPE = 'application/json; charset=utf-8'

/** Sends the result of a call as bytes, a stream or JSON. */
export async function sendResult(
  request: IncomingMessage,
  response: ServerResponse,
  value: unknown,
): Promise<void> {
  if (value instanceof Uint8Array) {
    response.setHeader('content-disposition', 'attachment')
    sendBody(response, 'application/octet-stream', value)
    return
  }
  if (isStream(value)) await sendStream(request, response, value)
  else sendJson(response, value)
}

export function sendJson(response: ServerResponse, value: unknown): void {
  sendBody(response, JSON_TYPE, toPlainJson(value))
}

/** Sends a complete body with status 200. For HEAD, Node.js sends the same headers and omits the body. */
export function sendBody(response: ServerResponse, type: string, content: string | Uint8Array): void {
  response.writeHead(200, { 'content-type': type, 'content-length': Buffer.byteLength(content) }).end(content)
}

/**
 * Writes an error response, which the caller must end. If the headers were already sent, closes the
 * connection instead.
 */
export function writeFailure(request: IncomingMessage, response: ServerResponse, error: unknown): void {
  if (response.headersSent) {
    response.destroy()
    return
  }
  if (shouldRetry(request, error)) {
    const { type, failure } = selectFormat(request)
    response.writeHead(200, { 'content-type': type }).write(failure(error))
    return
  }
  const headers = error instanceof HttpFailure ? error.headers : {}
  for (const [name, value] of Object.entries(headers)) response.setHeader(name, value)
  if (statusOf(error) === 503) response.setHeader('retry-after', retryAfterSecondsOf(error))
  const text = serialiseFailure(error)
  const length = Buffer.byteLength(text)
  response.writeHead(statusOf(error), { 'content-type': JSON_TYPE, 'content-length': length }).write(text)
}

function retryAfterSecondsOf(error: unknown): number {
  const retry = error instanceof Busy ? error.retry : undefined
  return Math.max(1, Math.ceil((retry ?? 0) / 1000))
}

async function sendStream(
  request: IncomingMessage,
  response: ServerResponse,
  stream: AsyncIterable<unknown>,
): Promise<void> {
  const format = selectFormat(request)
  // Without x-accel-buffering, nginx holds items back until its buffer is full
  response.writeHead(200, {
    'content-type': format.type,
    'cache-control': 'no-store',
    'x-accel-buffering': 'no',
  })
  response.flushHeaders()
  const items = stream[Symbol.asyncIterator]()
  // End the stream as soon as the client disconnects, because the next item may never arrive
  finished(response, () => void items.return?.())
  if (request.method === 'HEAD') {
    response.end()
    return
  }
  try {
    for await (const item of { [Symbol.asyncIterator]: () => items }) {
      if (!response.write(format.item(toPlainJson(item)))) await waitForDrain(response)
      if (response.destroyed) return
    }
    response.end(format.end)
  } catch (error) {
    if (!response.destroyed) response.end(format.failure(error))
  }
}

/** Waits until the response can take more data, or the client disconnects. */
async function waitForDrain(response: ServerResponse): Promise<void> {
  const stop = new AbortController()
  const { signal } = stop
  const events = ['drain', 'close'].map((name) => once(response, name, { signal }).catch(() => undefined))
  if (!response.destroyed) await Promise.race(events)
  stop.abort()
}
