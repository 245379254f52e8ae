import type { IncomingMessage } from 'node:http'
import { HttpFailure } from './failure.ts'

/** The parsed target of a request. */
export interface RequestTarget {
  /** The decoded path segments, such as `['call', 'com.foo.stock', 'price']`. */
  readonly path: readonly string[]
  /** The raw query string, without the question mark. */
  readonly query: string
  /** The host that the request is addressed to. HTTP/1.0 clients may omit it. */
  readonly host: string | undefined
}

/**
 * Reads the target and the host of a request (RFC 9112, 3.2).
 *
 * @throws {@link HttpFailure} 400.
 */
export function parseTarget({ url: text = '/', headers, headersDistinct }: IncomingMessage): RequestTarget {
  if ((headersDistinct.host ?? []).length > 1)
    throw new HttpFailure(400, 'The request has several Host headers')
  const { host } = headers
  if (text === '*') return { path: [text], query: '', host }
  // Prefix a path with a dummy origin. Otherwise `URL` would read the start of a path such as //a/b as a host
  const isPath = text.startsWith('/')
  const url = URL.canParse(isPath ? `http://gateway${text}` : text)
    ? new URL(isPath ? `http://gateway${text}` : text)
    : undefined
  if (url === undefined || !/^https?:$/.test(url.protocol))
    throw new HttpFailure(400, 'The target of the request is neither a path nor a URL')
  const path = url.pathname
    .slice(1)
    .split('/')
    .map((each) => decodePercent(each, 'path'))
  // If the target is a full URL, its host takes precedence over the Host header
  return { path, query: url.search.slice(1), host: isPath ? host : url.host }
}

/**
 * Decodes percent-encoded UTF-8. `what` names the input in the error message.
 *
 * @throws {@link HttpFailure} 400.
 */
export function decodePercent(part: string, what: string): string {
  try {
    return decodeURIComponent(part)
  } catch {
    throw new HttpFailure(400, `The ${what} is not percent-encoded UTF-8`)
  }
}
