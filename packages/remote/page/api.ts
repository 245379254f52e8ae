// Sends requests to the gateway. URLs are relative to the page, so that it also works under a reverse proxy's
// path.

import { readItem, writeItem } from './storage.ts'

const KEY_ITEM = 'czmq-key'

/** The error for a response with a failure status. */
export class ApiError extends Error {
  readonly status: number

  constructor(status: number, message: string) {
    super(message)
    this.status = status
  }
}

let key = readItem(KEY_ITEM) ?? ''

/**
 * Resolves a path against the page, which is the gateway's root even if a proxy serves it without a trailing
 * slash.
 */
export function urlOf(path: string): string {
  return `${location.origin}${location.pathname.replace(/\/$/, '')}/${path}`
}

export function hasKey(): boolean {
  return key !== ''
}

/** Keeps the gateway's key until the tab is closed. */
export function setKey(value: string): void {
  key = value
  writeItem(KEY_ITEM, value)
}

/** Sends a request with the gateway's key. A header that HTTP cannot carry, such as a mistyped token, is refused here. */
export async function request(
  path: string,
  init: RequestInit & { headers: Record<string, string> },
): Promise<Response> {
  if (Object.values(init.headers).some((each) => /[^ -~\xa0-\xff]/.test(each)))
    throw new ApiError(400, 'A token can contain only Latin-1 characters.')
  return fetch(urlOf(path), { ...init, headers: { ...(hasKey() && { 'x-czmq-key': key }), ...init.headers } })
}

/** @throws {@link ApiError} (rejects with), and the errors of `fetch`. */
export async function getJson<Result>(
  path: string,
  signal: AbortSignal,
  headers: Record<string, string> = {},
): Promise<Result> {
  const response = await request(path, { headers, signal })
  if (response.ok) return (await response.json()) as Result
  const failure = (await response.json().catch(() => null)) as { error?: unknown } | null
  throw new ApiError(response.status, String(failure?.error ?? `Status ${response.status}`))
}

export function toError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(String(thrown))
}
