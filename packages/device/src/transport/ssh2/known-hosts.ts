import { createHmac, randomBytes } from 'node:crypto'

/** A line of a `known_hosts` file. */
export interface KnownHost {
  /** Patterns, or one hashed name. */
  readonly names: string
  readonly marker: '@cert-authority' | '@revoked' | null
  readonly key: Buffer
}

/**
 * The result of checking a host key. `certified` means that only a certificate authority is known for the
 * host.
 */
export type Verdict = 'known' | 'new' | 'changed' | 'revoked' | 'certified'

const KNOWN_HOSTS_LINE = /^\s*(?:(@\S+)\s+)?([^\s#]\S*)\s+([\w.@-]+)\s+([\w+/]+={0,2})(?:\s|$)/

/** Parses a known_hosts file. Like ssh, it skips malformed lines. */
export function parseKnownHosts(text: string): KnownHost[] {
  return text.split('\n').flatMap((line) => {
    const [, marker = null, names = '', type, encoded = ''] = KNOWN_HOSTS_LINE.exec(line) ?? []
    const key = Buffer.from(encoded, 'base64')
    if (type === undefined || keyTypeOf(key) !== type) return []
    if (marker !== null && marker !== '@cert-authority' && marker !== '@revoked') return []
    return [{ names, marker, key }]
  })
}

/** Returns the type of a key, which is its first string field. */
function keyTypeOf(key: Buffer): string {
  return key.length < 4 ? '' : key.toString('latin1', 4, 4 + key.readUInt32BE(0))
}

/** Returns a host's name in known_hosts, which includes the port unless that is 22. */
export function formatKnownHostName(host: string, port: number): string {
  const name = host.toLowerCase()
  return port === 22 ? name : `[${name}]:${port}`
}

/** Checks a key in the same way as OpenSSH. A key that is known without a port is also accepted with one. */
export function checkHostKey(known: readonly KnownHost[], host: string, port: number, key: Buffer): Verdict {
  const verdict = checkKeyForName(known, formatKnownHostName(host, port), key)
  if (verdict !== 'new' || port === 22) return verdict
  const withoutPort = checkKeyForName(known, formatKnownHostName(host, 22), key)
  return withoutPort === 'changed' ? 'new' : withoutPort
}

function checkKeyForName(known: readonly KnownHost[], name: string, key: Buffer): Verdict {
  const own = known.filter(({ names }) => matchesNames(names, name))
  const hasEntry = (marker: KnownHost['marker']) =>
    own.some((each) => each.marker === marker && each.key.equals(key))
  if (hasEntry('@revoked')) return 'revoked'
  if (hasEntry(null)) return 'known'
  // A key of another type also counts as changed. The client requests the known types first, so the host
  // would have presented such a key if it still had one
  if (own.some(({ marker }) => marker === null)) return 'changed'
  return own.some(({ marker }) => marker === '@cert-authority') ? 'certified' : 'new'
}

/** Returns the key types that are known for a host. */
export function listKnownKeyTypes(known: readonly KnownHost[], host: string, port: number): string[] {
  const names = [formatKnownHostName(host, port), formatKnownHostName(host, 22)]
  const own = known.filter(
    (each) => each.marker === null && names.some((name) => matchesNames(each.names, name)),
  )
  return own.map(({ key }) => keyTypeOf(key))
}

function matchesNames(names: string, name: string): boolean {
  const [, version, salt = '', hash = ''] = names.split('|')
  if (names.startsWith('|')) return version === '1' && hashName(name, Buffer.from(salt, 'base64')) === hash
  const patterns = names.toLowerCase().split(',')
  // A negated pattern excludes the host, regardless of its position
  if (patterns.some((each) => each.startsWith('!') && matchesGlob(each.slice(1), name))) return false
  return patterns.some((each) => matchesGlob(each, name))
}

/** Matches a pattern in which `*` is any text and `?` is one character, without exponential backtracking. */
function matchesGlob(pattern: string, name: string): boolean {
  const [first = '', ...parts] = pattern.split('*')
  if (parts.length === 0) return pattern.length === name.length && matchesAt(pattern, name, 0)
  const last = parts.pop() ?? ''
  let at = first.length
  if (!matchesAt(first, name, 0)) return false
  for (const part of parts) {
    while (at + part.length <= name.length && !matchesAt(part, name, at)) at++
    at += part.length
  }
  return at + last.length <= name.length && matchesAt(last, name, name.length - last.length)
}

function matchesAt(part: string, name: string, at: number): boolean {
  return [...part].every(
    (letter, index) => letter === name[at + index] || (letter === '?' && at + index < name.length),
  )
}

/** Formats a known_hosts line, hashing the name if `isHashed`. */
export function formatKnownHostsLine(name: string, key: Buffer, isHashed: boolean): string {
  const salt = randomBytes(20)
  const shown = isHashed ? `|1|${salt.toString('base64')}|${hashName(name, salt)}` : name
  return `${shown} ${keyTypeOf(key)} ${key.toString('base64')}\n`
}

function hashName(name: string, salt: Buffer): string {
  return createHmac('sha1', salt).update(name).digest('base64')
}
