import type { IncomingMessage } from 'node:http'
import {
  Busy,
  ConnectionLost,
  Gone,
  Moved,
  ServiceNotAvailable,
  ServiceNotFound,
  SessionExpired,
  Timeout,
} from '../common/errors.ts'
import { negotiateType } from './accept.ts'
import { HttpFailure, serialiseFailure } from './failure.ts'

/**
 * The encoding of a stream: one line of JSON for each item, or server-sent events.
 *
 * A browser reconnects whenever an event stream ends, and sends the last event `id` that it received. The
 * final event of a complete stream has the id `end`. A request with that id gets status 204, which stops the
 * browser from reconnecting.
 *
 * The final event of a stream that failed temporarily has the id `broken`. The browser should keep
 * reconnecting then, but any status other than 200 would stop it. So while the service is unavailable, a
 * request with that id gets status 200 and a stream that contains only the failure.
 */
export interface StreamFormat {
  readonly type: string
  readonly end: string
  item(json: string): string
  failure(error: unknown): string
}

const LINES_TYPE = 'application/x-ndjson'
const EVENTS_TYPE = 'text/event-stream'
const ENDED_ID = 'end'
const BROKEN_ID = 'broken'
/** The errors that calls fail with while a service is temporarily unavailable. */
const TEMPORARY_ERRORS = [
  Busy,
  ConnectionLost,
  Gone,
  Moved,
  ServiceNotAvailable,
  ServiceNotFound,
  SessionExpired,
  Timeout,
]

const EVENTS_FORMAT: StreamFormat = {
  type: `${EVENTS_TYPE}; charset=utf-8`,
  end: `id: ${ENDED_ID}\nevent: end\ndata: null\n\n`,
  item: (json) => `data: ${json}\n\n`,
  failure: (error) =>
    `id: ${isTemporary(error) ? BROKEN_ID : ENDED_ID}\nevent: failure\ndata: ${serialiseFailure(error)}\n\n`,
}

const LINES_FORMAT: StreamFormat = {
  type: `${LINES_TYPE}; charset=utf-8`,
  end: '',
  item: (json) => `${json}\n`,
  failure: (error) => `{"$failure":${serialiseFailure(error)}}\n`,
}

/** Selects server-sent events if the client prefers them, and lines of JSON otherwise. */
export function selectFormat({ headers }: IncomingMessage): StreamFormat {
  return negotiateType(headers.accept, [LINES_TYPE, EVENTS_TYPE]) === EVENTS_TYPE
    ? EVENTS_FORMAT
    : LINES_FORMAT
}

function isTemporary(error: unknown): boolean {
  if (error instanceof HttpFailure) return error.status === 503
  return TEMPORARY_ERRORS.some((each) => error instanceof each)
}

/**
 * Whether the browser should be made to retry: it is resuming an event stream that failed temporarily, and
 * `error` is temporary too.
 */
export function shouldRetry(request: IncomingMessage, error: unknown): boolean {
  const { 'last-event-id': id } = request.headers
  return id === BROKEN_ID && isTemporary(error) && selectFormat(request) === EVENTS_FORMAT
}

/** Whether a browser is reconnecting to a stream that has already ended. */
export function isReconnectAfterEnd(request: IncomingMessage): boolean {
  return request.headers['last-event-id'] === ENDED_ID && selectFormat(request) === EVENTS_FORMAT
}
