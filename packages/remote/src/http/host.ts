/**
 * Compares hosts and origins as browsers do: letter case, default ports and the notation of an IP address are
 * ignored.
 */

/** Whether an origin has the host that the request is addressed to. */
export function isSameOrigin(origin: string, host: string): boolean {
  const page = /^https?:/i.test(origin) ? parseUrl(origin) : null
  return page !== null && parseUrl(`${page.protocol}//${host}`)?.origin === page.origin
}

/** Normalises an origin to the form that browsers send. Returns undefined for an invalid origin. */
export function normaliseOrigin(text: string): string | undefined {
  if (text === '*' || text === 'null') return text
  const url = parseUrl(text)
  // Browser extensions have their own schemes
  if (!/^https?:/i.test(text)) return url !== null && /^[\w+.-]+:\/\/./.test(text) ? text : undefined
  return url?.pathname === '/' && url.search === '' ? url.origin : undefined
}

function parseUrl(text: string): URL | null {
  return URL.canParse(text) ? new URL(text) : null
}
