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
/** Matches any PEM file, a NATS seed, or a whole file in base64. No usual path starts with so many letters and digits. */
const WHOLE_FILE = /-----BEGIN |\bS[A-Z2-7]{57}\b|^[A-Za-z\d+]{20}[A-Za-z\d+/\s]{80,}=*\s*$/

// CURVE keys have no header, so only their length and their digits tell them from paths

/** Matches a string that could be a mistyped key: 36 to 44 characters, each a Z85 digit or whitespace. */
const KEY_LIKE_PATTERN = /^[0-9A-Za-z.\-:+=^!/*?&<>()[\]{}@%$#\s]{36,44}$/
const HEX_KEY_PATTERN = /^\s*[0-9A-Fa-f]{64}\s*$/
/** Matches exactly 40 Z85 digits that stand alone, are quoted, or follow an equals sign. */
const EMBEDDED_KEY_PATTERN = /(?:^|[\s"'=])[0-9A-Za-z.\-:+=^!/*?&<>()[\]{}@%$#]{40}(?:$|[\s"'])/
const LONG_DIGIT_RUN_PATTERN = /[0-9A-Za-z.\-:+=^!/*?&<>()[\]{}@%$#]{40,}/g
/** Matches the Z85 digits that are rare in file paths. A random key contains about 9 of them. */
const NON_PATH_DIGIT_PATTERN = /[:+=^!*?&<>()[\]{}@%$#]/g
/** Matches an ordinary path with at least two slashes. About three in a million random keys match it. */
const ORDINARY_PATH_PATTERN = /^[\w.-]*(?:\/[\w.-]+){2,}$/
/** Matches a path that has only its length in common with a key. About one in 50,000 random keys matches it. */
const SHORT_PATH_PATTERN = /^(?=.*[./])(?:[a-z]:)?[\w./ -]{1,44}$/i

function isKeyFile(text: string): boolean {
  return WHOLE_FILE.test(text) || HEADER.test(text) || ENCODED.test(text)
}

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
  const text = String(path instanceof Uint8Array ? Buffer.from(path) : path)
  // ssh expands ~ and ${NAME}, so such a file may exist under another name
  const isKey = isKeyFile(text) || (!/^[/~$]/.test(text) && (containsKey(text) || text.includes('\0')))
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

/**
 * Whether a string that was passed as a path may be or contain a CURVE key, and so must not appear in an error. It
 * detects keys that are quoted, in hexadecimal, or part of a whole certificate, also in base64.
 */
export function mayHoldKey(value: string): boolean {
  if (isKeyFile(value)) return true
  if (ORDINARY_PATH_PATTERN.test(value)) return false
  if (
    [KEY_LIKE_PATTERN, HEX_KEY_PATTERN, EMBEDDED_KEY_PATTERN].some((each) => each.test(value)) ||
    value.includes('\n')
  )
    return true
  return (value.match(LONG_DIGIT_RUN_PATTERN) ?? []).some(
    (run) => (run.match(NON_PATH_DIGIT_PATTERN) ?? []).length >= 3,
  )
}

/** Like {@link mayHoldKey}, for places where a mistyped path is far more likely than a bare secret key. */
export function looksLikeKey(value: string): boolean {
  return !SHORT_PATH_PATTERN.test(value) && mayHoldKey(value)
}
