/**
 * Parses the endpoints that direct sockets support. All other endpoints, including invalid ones, are left to
 * libzmq.
 */

import { isIPv4, isIPv6 } from 'node:net'

/** A parsed endpoint. */
export interface Endpoint {
  kind: 'path' | 'ipv4' | 'ipv6' | 'name'
  host: string
  /** 0 for any port, -1 for a path. */
  port: number
}

const TCP_PATTERN = /^tcp:\/\/(?:\[([\da-fA-F:]+)\]|([\w.-]+|\*)):([1-9]\d*|0|\*)$/
/** Matches IPC paths, except abstract names and wildcards. */
const IPC_PATTERN = /^ipc:\/\/([^@*\0][^\0]*)$/
const MAX_IPC_PATH_BYTES = 107

function parse(address: string): Endpoint | null {
  const path = IPC_PATTERN.exec(address)?.[1]
  if (path !== undefined)
    return Buffer.byteLength(path) > MAX_IPC_PATH_BYTES ? null : { kind: 'path', host: path, port: -1 }
  const [, ipv6Host, host = '', digits] = TCP_PATTERN.exec(address) ?? []
  const port = digits === '*' ? 0 : Number(digits)
  if (digits === undefined || port > 0xffff) return null
  if (ipv6Host !== undefined) return isIPv6(ipv6Host) ? { kind: 'ipv6', host: ipv6Host, port } : null
  return { kind: isIPv4(host) ? 'ipv4' : 'name', host, port }
}

/** Parses an endpoint to connect to. Returns null if it is not supported. */
export function remoteEndpoint(address: string): Endpoint | null {
  const endpoint = parse(address)
  if (endpoint?.kind === 'name' && !/^[a-z\d]/i.test(endpoint.host)) return null
  return endpoint?.port === 0 ? null : endpoint
}

/**
 * Parses the endpoints to listen on. Returns null if any is unsupported. Names are unsupported, because
 * libzmq reads them as network interfaces. So is a mix of IPv4 and IPv6, because libzmq then maps the IPv4
 * addresses to IPv6.
 */
export function localEndpoints(addresses: readonly string[]): Endpoint[] | null {
  const endpoints = addresses.flatMap((each) => parse(each.replace(/^tcp:\/\/\*:/, 'tcp://0.0.0.0:')) ?? [])
  const kinds = new Set(endpoints.map(({ kind }) => kind))
  if (kinds.has('name') || (kinds.has('ipv4') && kinds.has('ipv6'))) return null
  return endpoints.length === addresses.length ? endpoints : null
}

/** Formats an endpoint in ZeroMQ's syntax. */
export function formatEndpoint({ kind, host, port }: Endpoint): string {
  if (kind === 'path') return `ipc://${host}`
  return `tcp://${kind === 'ipv6' ? new URL(`tcp://[${host}]`).host : host}:${port}`
}
