import { once } from 'node:events'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { finished } from 'node:stream'
import { Busy } from '../common/errors.ts'
import { formatFor, isToRetry } from './events.ts'
import { failureText, HttpFailure, statusOf } from './failure.ts'
import { isStream, jsonOf } from './plain-json.ts'

export const JSON_TYPE = 'application/json; charset=utf-8'

/** Answers with the result of a call, whatever it is. */
export async function sendResult(
  request: IncomingMessage,
  response: ServerResponse,
  value: unknown,
): Promise<void> {
  if (value instanceof Uint8Array) {
    response.setHeader('content-disposition', 'attachment')
    sendWhole(response, 'application/octet-stream', value)
    return
  }
  if (isStream(value)) await sendStream(request, response, value)
  else sendJson(response, value)
}

/** Answers with JSON. */
export function sendJson(response: ServerResponse, value: unknown): void {
  sendWhole(response, JSON_TYPE, jsonOf(value))
}

/** Answers with content that is complete. A response to HEAD has the same headers, and Node.js leaves out the content. */
export function sendWhole(response: ServerResponse, type: string, content: string | Uint8Array): void {
  response.writeHead(200, { 'content-type': type, 'content-length': Buffer.byteLength(content) }).end(content)
}

/**
 * Writes a failure; the caller ends the response. A response that has begun cannot become a failure, so its connection is closed.
 */
export function writeFailure(request: IncomingMessage, response: ServerResponse, error: unknown): void {
  if (response.headersSent) {
    response.destroy()
    return
  }
  if (isToRetry(request, error)) {
    const { type, failure } = formatFor(request)
    response.writeHead(200, { 'content-type': type }).write(failure(error))
    return
  }
  const headers = error instanceof HttpFailure ? error.headers : {}
  for (const [name, value] of Object.entries(headers)) response.setHeader(name, value)
  if (statusOf(error) === 503) response.setHeader('retry-after', secondsUntilRoom(error))
  const text = failureText(error)
  const length = Buffer.byteLength(text)
  response.writeHead(statusOf(error), { 'content-type': JSON_TYPE, 'content-length': length }).write(text)
}

function secondsUntilRoom(error: unknown): number {
  const retry = error instanceof Busy ? error.retry : undefined
  return Math.max(1, Math.ceil((retry ?? 0) / 1000))
}

async function sendStream(
  request: IncomingMessage,
  response: ServerResponse,
  stream: AsyncIterable<unknown>,
): Promise<void> {
  const format = formatFor(request)
  // nginx would hold items back until its buffer is full
  response.writeHead(200, {
    'content-type': format.type,
    'cache-control': 'no-store',
    'x-accel-buffering': 'no',
  })
  response.flushHeaders()
  const items = stream[Symbol.asyncIterator]()
  // The next item may never come, by which it would be noticed that the reader has gone
  finished(response, () => void items.return?.())
  if (request.method === 'HEAD') {
    response.end()
    return
  }
  try {
    for await (const item of { [Symbol.asyncIterator]: () => items }) {
      if (!response.write(format.item(jsonOf(item)))) await drained(response)
      if (response.destroyed) return
    }
    response.end(format.end)
  } catch (error) {
    if (!response.destroyed) response.end(format.failure(error))
  }
}

/** Who reads slowly gets no more than fits; who has gone needs nothing. */
async function drained(response: ServerResponse): Promise<void> {
  const stop = new AbortController()
  const { signal } = stop
  const events = ['drain', 'close'].map((name) => once(response, name, { signal }).catch(() => undefined))
  if (!response.destroyed) await Promise.race(events)
  stop.abort()
}
