// Real HTTP clients. Each sends a body in the way that its own manual shows, with the type that it chooses itself.

import { execFile, spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import axios from 'axios'

/** What a caller hands to its client. */
export type RequestBody = { readonly content: Buffer } & (
  | { readonly kind: 'text' | 'json' }
  | { readonly kind: 'bytes'; readonly type?: string }
  | { readonly kind: 'form'; readonly field: string; readonly fileName?: string }
)

export interface ClientRequest {
  readonly url: string
  readonly body: RequestBody
}

export interface ClientResponse {
  readonly status: number
  readonly text: string
}

export interface Client {
  readonly name: string
  readonly isInstalled: boolean
  sendAll(requests: readonly ClientRequest[]): Promise<ClientResponse[]>
}

const JSON_TYPE = 'application/json'
const PYTHON = ['/usr/bin/python3', 'python3'].find(
  (each) => spawnSync(each, ['-c', 'import requests']).status === 0,
)

export const CLIENTS: readonly Client[] = [
  { name: 'fetch', isInstalled: true, sendAll: inTurn(sendWithFetch) },
  { name: 'axios', isInstalled: true, sendAll: inTurn(sendWithAxios) },
  { name: 'curl', isInstalled: spawnSync('curl', ['--version']).status === 0, sendAll: inTurn(sendWithCurl) },
  { name: "Python's requests", isInstalled: PYTHON !== undefined, sendAll: sendWithRequests },
]

function inTurn(send: (request: ClientRequest) => Promise<ClientResponse>): Client['sendAll'] {
  return (requests) => Array.fromAsync(requests, send)
}

function headersOf(body: RequestBody): Record<string, string> {
  if (body.kind === 'json') return { 'content-type': JSON_TYPE }
  return body.kind === 'bytes' && body.type ? { 'content-type': body.type } : {}
}

async function sendWithFetch({ url, body }: ClientRequest): Promise<ClientResponse> {
  const response = await fetch(url, { method: 'POST', headers: headersOf(body), body: toFetchBody(body) })
  return { status: response.status, text: await response.text() }
}

function toFetchBody(body: RequestBody): string | Uint8Array<ArrayBuffer> | FormData {
  const bytes = new Uint8Array(body.content)
  if (body.kind === 'bytes') return bytes
  if (body.kind !== 'form') return String(body.content)
  const form = new FormData()
  form.append(body.field, body.fileName ? new File([bytes], body.fileName) : new Blob([bytes]))
  return form
}

async function sendWithAxios({ url, body }: ClientRequest): Promise<ClientResponse> {
  const client = axios.create({ proxy: false, responseType: 'text', validateStatus: null })
  const { status, data } = await (body.kind === 'form'
    ? client.postForm<string>(url, body.fileName ? toFetchBody(body) : { [body.field]: body.content })
    : client.post<string>(url, body.kind === 'bytes' ? body.content : String(body.content), {
        headers: headersOf(body),
      }))
  return { status, text: data }
}

async function sendWithCurl({ url, body }: ClientRequest): Promise<ClientResponse> {
  const headers = Object.entries(headersOf(body)).flatMap((each) => ['--header', each.join(': ')])
  const data =
    body.kind === 'form'
      ? ['--form', body.fileName ? `${body.field}=@-;filename=${body.fileName}` : `${body.field}=<-`]
      : ['--data-binary', '@-']
  const options = ['--silent', '--noproxy', '*', '--write-out', '%{http_code}']
  const output = await run('curl', [...options, ...headers, ...data, url], body.content)
  return { status: Number(output.slice(-3)), text: output.slice(0, -3) }
}

async function sendWithRequests(requests: readonly ClientRequest[]): Promise<ClientResponse[]> {
  const input = requests.map(({ url, body }) => ({
    url,
    body: { ...body, content: body.content.toString('base64') },
  }))
  const script = join(import.meta.dirname, 'requests_client.py')
  return JSON.parse(await run(String(PYTHON), [script], JSON.stringify(input)))
}

async function run(program: string, args: readonly string[], input: Buffer | string): Promise<string> {
  const running = promisify(execFile)(program, args)
  running.child.stdin?.end(input)
  return (await running).stdout
}
