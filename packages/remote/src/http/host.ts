/**
 * Hosts and origins, compared as browsers and HTTP do: letter case, a default port, a dot at the end and the spelling of an IP address make
 * no difference.
 */

/** Whether a page is of the same host that a request is for. */
export function isSameOrigin(origin: string, host: string): boolean {
  const page = /^https?:/i.test(origin) ? parsed(origin) : null
  return page !== null && parsed(`${page.protocol}//${host}`)?.origin === page.origin
}

/** An origin as browsers send it; undefined for what none can send. */
export function originOf(text: string): string | undefined {
  if (text === '*' || text === 'null') return text
  const url = parsed(text)
  // Extensions of browsers have schemes of their own
  if (!/^https?:/i.test(text)) return url !== null && /^[\w+.-]+:\/\/./.test(text) ? text : undefined
  return url?.pathname === '/' && url.search === '' ? url.origin : undefined
}

function parsed(text: string): URL | null {
  return URL.canParse(text) ? new URL(text) : null
}
