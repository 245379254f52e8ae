// Converts a call into a `fetch` request, or into a curl command for a POSIX shell.

import { hasKey, request, urlOf } from '../api.ts'

/** The target of a call. An empty `instance` means any instance, and an empty `token` means no token. */
export interface Callee {
  readonly interface: string
  readonly instance: string
  readonly token: string
}

export interface Call extends Callee {
  readonly method: string
  /**
   * Form fields, a JSON string or an upload. The gateway converts form fields to the types of the parameters.
   */
  readonly body: URLSearchParams | string | File | null
  /** The other arguments of an upload. */
  readonly query: URLSearchParams
  /** A required argument that a JSON array leaves out. The service would run the method without it. */
  readonly missingArgument: string | undefined
}

/** Like `encodeURIComponent`, but does not throw for a lone surrogate. */
function encodeSegment(text: string): string {
  return encodeURIComponent(text.replace(/\p{Surrogate}/gu, '\ufffd'))
}

export function pathOf(name: string, member: string): string {
  return `call/${encodeSegment(name)}/${encodeSegment(member)}`
}

function targetOf({ interface: name, method, query }: Call): string {
  return pathOf(name, method) + (query.size > 0 ? `?${query}` : '')
}

export function calleeHeaders({ instance, token }: Callee): Record<string, string> {
  return {
    ...(instance !== '' && { 'x-czmq-service': encodeSegment(instance).replaceAll('%2F', '/') }),
    ...(token !== '' && { 'x-czmq-token': token }),
  }
}

function headersOf(call: Call): Record<string, string> {
  const { body } = call
  const type =
    body instanceof File ? 'application/octet-stream' : typeof body === 'string' && 'application/json'
  return { ...calleeHeaders(call), ...(type && { 'content-type': type }) }
}

export function send(call: Call, signal: AbortSignal): Promise<Response> {
  const headers = headersOf(call)
  return request(targetOf(call), {
    method: 'POST',
    headers,
    body: call.body,
    signal,
  })
}

/**
 * Builds the curl command. The key and the token appear as variables, because commands end up in chats and
 * shell histories.
 */
export function buildCurlCommand(call: Call): string {
  const url = urlOf(targetOf(call))
  const headers = Object.entries(headersOf({ ...call, token: '' }))
  return [
    `curl --no-buffer --request POST ${quoteForShell(url)}`,
    ...(hasKey() ? ['--header "x-czmq-key: $CZMQ_KEY"'] : []),
    ...(call.token === '' ? [] : ['--header "x-czmq-token: $CZMQ_TOKEN"']),
    ...headers.map(([name, value]) => `--header ${quoteForShell(`${name}: ${value}`)}`),
    ...buildDataFlags(call),
  ].join(' \\\n  ')
}

function buildDataFlags({ body }: Call): string[] {
  if (body instanceof File) return [`--data-binary ${quoteForShell(`@./${body.name}`)}`]
  return body === null || String(body) === '' ? [] : [`--data-raw ${quoteForShell(String(body))}`]
}

function quoteForShell(text: string): string {
  return `'${text.replaceAll("'", String.raw`'\''`)}'`
}
