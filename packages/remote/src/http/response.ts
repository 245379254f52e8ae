import { once } from 'node:events'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { finished } from 'node:stream'
import { Busy } from '../common/errors.ts'
import { releaseReceived } from '../session/references/received-references.ts'
import { type StreamFormat, selectFormat, shouldRetry } from './events.ts'
import { HttpFailure, serialiseFailure, statusOf } from './failure.ts'
import { isStream, toPlainJson } from './plain-json.ts'

export const JSON_TYPE = 'application/json; charset=utf-8'

/** The stream format of each response that is still streaming. */
const streamFormats = new WeakMap<ServerResponse, StreamFormat>()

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
  else sendBody(response, JSON_TYPE, serialiseResult(value))
}

/**
 * Serialises a result or a stream item. If that fails, for example because the value contains a remote
 * object, releases the references in the value and throws.
 */
function serialiseResult(value: unknown): string {
  try {
    return toPlainJson(value)
  } catch (error) {
    releaseReceived(value)
    throw error
  }
}

/**
 * If a response is still streaming, writes an error as its last item. Merely closing the connection would
 * make the stream look complete if the response is not chunked, for example behind nginx.
 */
export function cutStream(response: ServerResponse, error: unknown): void {
  const format = streamFormats.get(response)
  streamFormats.delete(response)
  if (format && !response.destroyed) response.write(format.failure(error))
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

  streamFormats.set(response, format)
  let last = format.end
  try {
    for await (const item of { [Symbol.asyncIterator]: () => items }) {
      const json = serialiseResult(item)
      if (!streamFormats.has(response)) return
      if (!response.write(format.item(json))) await waitForDrain(response)
      if (response.destroyed) return
    }
  } catch (error) {
    last = format.failure(error)
  }
  if (streamFormats.delete(response) && !response.destroyed) response.end(last)
}

/** Waits until the response can take more data, or the client disconnects. */
async function waitForDrain(response: ServerResponse): Promise<void> {
  const stop = new AbortController()
  const { signal } = stop
  const events = ['drain', 'close'].map((name) => once(response, name, { signal }).catch(() => undefined))
  if (!response.destroyed) await Promise.race(events)
  stop.abort()
}
