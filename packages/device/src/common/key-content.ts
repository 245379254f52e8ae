/** Recognises a private key that a user has given instead of its path, so that no message shows it. */

import { existsSync } from 'node:fs'

/** Stands for a key in messages, and in ssh's configuration. */
export const HIDDEN_KEY = '<private key>'

/** Matches the start of a key in PEM, PuTTY's format, JWK or a CURVE certificate, even if it is URL-encoded. */
const HEADER = /-{4,5}.{0,3}BEGIN.{1,30}PRIVATE|PuTTY-User-Key-File-\d|"(?:d|kty)" ?: ?"|secret-key = /
/** Matches the base64 of a PEM or PuTTY file, of an OpenSSH key, and of DER. */
const ENCODED =
  /LS0tLS1CRUdJTi|UHVUVFktVXNlci1LZXk|b3BlbnNzaC1rZXktdjE|\bM(?:II[A-J][\w+/%]{60}|[\w+/]{2,3}(?:CAQ|AgE)[\w+/%]{55})/
/** Matches a key with line breaks: PEM, PuTTY's format, or wrapped base64. */
const BLOCK =
  /-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----\n.{0,16384}?-----END |PuTTY-User-Key-File-\d.{0,16384}?Private-MAC|(?:\n[a-zA-Z\d+/]{64,76}(?=\n))+(?:\n(?:[a-zA-Z\d+/=]{4})+(?![\w.-]))?/gs

/** Returns the position of the first key in a text, or -1. */
function findKey(text: string): number {
  const random = [...text.matchAll(/[a-z\d+/]{60,}/gi)].find(([run]) => looksRandom(run))
  const found = [text.search(HEADER), text.search(ENCODED), random?.index ?? -1].filter((at) => at >= 0)
  return found.length === 0 ? -1 : Math.min(...found)
}

/** Distinguishes base64 and hexadecimal data from a long path, which has more slashes, and mostly one case. */
function looksRandom(run: string): boolean {
  const share = (pattern: RegExp) => (run.match(pattern)?.length ?? 0) / run.length
  return /[\da-f]{96}/i.test(run) || (share(/[A-Z]/g) > 0.25 && share(/[a-z]/g) > 0.2 && share(/\//g) < 0.08)
}

export function containsKey(text: string): boolean {
  return findKey(text) >= 0
}

/** Returns whether a value that should be a path seems to be a key. It may be a Buffer or an array. */
export function isKeyContent(path: unknown): boolean {
  const text = String(path)
  // ssh expands ~ and ${NAME}, so such a file may exist under another name
  const isKey = /^[/~$]/.test(text)
    ? HEADER.test(text) || ENCODED.test(text)
    : containsKey(text) || text.includes('\0')
  try {
    return isKey && !existsSync(text)
  } catch {
    // Node's permission model has denied the path, with an error that contains it
    return true
  }
}

/** Cuts a message at its first key. The key's end is unknown, because the message may have changed it. */
export function cutAtKey(message: string): string {
  const at = findKey(message)
  return at < 0 ? message : `${message.slice(0, at)}… (not shown, because it looks like a private key)`
}

export function describeKeyAsPath(option: string): string {
  return `${option} must be the path of a file, not the key's content`
}

/** Returns the numbers of the lines that continue a key. An inventory would take them for names of devices. */
export function findKeyLines(text: string): Set<number> {
  const lines = new Set<number>()
  let line = 1
  let end = 0
  for (const { 0: block, index } of text.matchAll(BLOCK)) {
    if (!containsKey(block)) continue
    line += text.slice(end, index).split('\n').length - 1
    for (const _ of block.matchAll(/\n/g)) lines.add(++line)
    end = index + block.length
  }
  return lines
}
