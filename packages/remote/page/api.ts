// Requests to the gateway. Paths are relative, so that the page also works below a path of a reverse proxy.

const KEY_ITEM = 'czmq-key'

/** A response whose status is not 200. */
export class ApiError extends Error {
  readonly status: number

  constructor(status: number, message: string) {
    super(message)
    this.status = status
  }
}

let key = attempt(() => sessionStorage.getItem(KEY_ITEM)) ?? ''

/** A browser may refuse to store anything. The key then lasts until the page is reloaded. */
function attempt<Result>(action: () => Result): Result | null {
  try {
    return action()
  } catch {
    return null
  }
}

/** The page is the gateway's root, also if a reverse proxy serves it at a path without a final slash. */
export function urlOf(path: string): string {
  return `${location.origin}${location.pathname.replace(/\/$/, '')}/${path}`
}

export function hasKey(): boolean {
  return key !== ''
}

/** Keeps the gateway's key until the tab is closed. */
export function setKey(value: string): void {
  key = value
  attempt(() => sessionStorage.setItem(KEY_ITEM, value))
}

export function keyHeaders(): Record<string, string> {
  return hasKey() ? { 'x-czmq-key': key } : {}
}

/** @throws {@link ApiError} (rejects with), and the errors of `fetch`. */
export async function getJson<Result>(
  path: string,
  signal: AbortSignal,
  headers: Record<string, string> = {},
): Promise<Result> {
  const response = await fetch(urlOf(path), { headers: { ...keyHeaders(), ...headers }, signal })
  if (response.ok) return (await response.json()) as Result
  const failure = (await response.json().catch(() => null)) as { error?: unknown } | null
  throw new ApiError(response.status, String(failure?.error ?? `Status ${response.status}`))
}

export function errorOf(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(String(thrown))
}
