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
import { preferred } from './accept.ts'
import { failureText, HttpFailure } from './failure.ts'

/**
 * The encoding of a stream: one line of JSON for each item, or server-sent events.
 *
 * A browser reconnects whenever an event stream ends, and sends the last event `id` that it received. The
 * final event of a complete stream has the id `end`. A request with that id gets status 204, which stops the
 * browser.
 *
 * The final event of a broken stream has the id `broken`. Any status other than 200 would stop the browser,
 * so until the service is available again, a request with that id gets a stream that contains only the
 * failure.
 */
export interface StreamFormat {
  readonly type: string
  readonly end: string
  item(json: string): string
  failure(error: unknown): string
}

const [LINES_TYPE, EVENTS_TYPE] = ['application/x-ndjson', 'text/event-stream'] as const
const [ENDED, BROKEN] = ['end', 'broken']
/** The errors that calls fail with while a service is temporarily unavailable. */
const TEMPORARY = [
  Busy,
  ConnectionLost,
  Gone,
  Moved,
  ServiceNotAvailable,
  ServiceNotFound,
  SessionExpired,
  Timeout,
]

const EVENTS: StreamFormat = {
  type: `${EVENTS_TYPE}; charset=utf-8`,
  end: `id: ${ENDED}\nevent: end\ndata: null\n\n`,
  item: (json) => `data: ${json}\n\n`,
  failure: (error) =>
    `id: ${isTemporary(error) ? BROKEN : ENDED}\nevent: failure\ndata: ${failureText(error)}\n\n`,
}

const LINES: StreamFormat = {
  type: `${LINES_TYPE}; charset=utf-8`,
  end: '',
  item: (json) => `${json}\n`,
  failure: (error) => `{"$failure":${failureText(error)}}\n`,
}

/** Selects server-sent events if the client prefers them, and lines of JSON otherwise. */
export function formatFor({ headers }: IncomingMessage): StreamFormat {
  return preferred(headers.accept, [LINES_TYPE, EVENTS_TYPE]) === EVENTS_TYPE ? EVENTS : LINES
}

function isTemporary(error: unknown): boolean {
  if (error instanceof HttpFailure) return error.status === 503
  return TEMPORARY.some((each) => error instanceof each)
}

/** Whether a browser is resuming a broken stream that is still unavailable, and should keep retrying. */
export function isToRetry(request: IncomingMessage, error: unknown): boolean {
  const { 'last-event-id': id } = request.headers
  return id === BROKEN && isTemporary(error) && formatFor(request) === EVENTS
}

/** Whether a browser is reconnecting to a stream that has already ended. */
export function hasEnded(request: IncomingMessage): boolean {
  return request.headers['last-event-id'] === ENDED && formatFor(request) === EVENTS
}
