import { accessSync, constants, type Stats, statSync } from 'node:fs'
import { resolve } from 'node:path'
import { types } from 'node:util'
import { looksLikeKey, mayHoldKey } from '../../packages/shared/src/private-keys.ts'
import { isKey, KEY_CHARACTERS, mayBePublic } from '../certificates/curve-keys.ts'
import { refuseExposedFile } from '../certificates/file.ts'
import { checkMetadataName, checkMetadataValue } from '../certificates/metadata.ts'
import { text } from '../common/arguments.ts'
import { invalidType, invalidValue } from '../common/errors.ts'
import { fileFailure, isVisiblePath } from '../common/files.ts'
import { parseRange } from '../common/ip.ts'
import { isHandle } from '../handles/handle.ts'
import type { KeySource, PasswordFileSource, PasswordSource } from '../raw/zap/commands.ts'
import { pointer, readMetadata } from '../zcert/content.ts'
import { publicTxt } from '../zcert/keys.ts'
import { type Zcert, zcertKind } from '../zcert/kind.ts'
import { hiddenPathError, requirePasswordFile, SECRETS_DESCRIPTION } from './password-file.ts'

/** The allowed PLAIN users: a file with `user=password` lines, or passwords by user name. */
export type Passwords = string | ReadonlyMap<string, string>

/** An allowed CURVE client. A certificate has this shape. */
export interface KnownClient {
  /** 40 characters of Z85. */
  readonly publicKey: string
  /** The metadata that the application receives about the client. */
  readonly metadata?: Iterable<readonly [string, string]> | undefined
}

/**
 * The allowed CURVE clients: a directory of certificates, or a list of clients or public keys, which is
 * copied.
 */
export type Clients = string | Iterable<string | KnownClient>

/** The longest name or password that PLAIN can send. */
const MAX_CREDENTIAL_LENGTH = 255
/** Matches `user=password`, the content of a password file. */
const PASSWORD_LINE_PATTERN = /^[^/\\=]+=/

/** Options for a password file. */
export interface PasswordOptions {
  /**
   * Refuse a file that every user of the system can read or write, now and whenever it is read. Default:
   * false.
   */
  readonly refuseExposed?: boolean | undefined
}

/**
 * Validates the allowed PLAIN users. Errors never contain a password.
 *
 * @throws {@link CzmqError} With `refuseExposed`: `ERR_CZMQ_EXPOSED`, `ENOENT`, `EACCES`, `EISDIR`, `EINVAL`,
 *   `EFBIG`.
 */
export function passwordSource(value: unknown, { refuseExposed = false }: PasswordOptions): PasswordSource {
  if (typeof value === 'string') return passwordFile(value, refuseExposed)
  if (!types.isMap(value)) throw invalidType('passwords', 'the path of a file or a Map', value)
  const passwords = new Map<string, string>()
  Map.prototype.forEach.call(value, (password: unknown, user: unknown) => {
    passwords.set(checkCredential('user', user), checkCredential('password', password))
  })
  return { passwords }
}

/**
 * Returns the source for a password file. The file is checked now only with `refuseExposed`; otherwise the
 * agent reports problems when it reads the file.
 */
function passwordFile(path: string, refuseExposed: boolean): PasswordFileSource {
  const file = absolutePath('passwords', path)
  const mayBeSecret = (PASSWORD_LINE_PATTERN.test(path) || looksLikeKey(path)) && !isVisiblePath(file)
  const source = { file, refuseExposed, ...(mayBeSecret && { mayBeSecret }) }
  if (refuseExposed) refuseExposedFile(file, statReadable(source).mode, SECRETS_DESCRIPTION)
  return source
}

/** Returns the stats of a password file; throws if the file cannot be read now. */
function statReadable({ file, mayBeSecret }: PasswordFileSource): Stats {
  try {
    accessSync(file, constants.R_OK)
    const stats = statSync(file)
    requirePasswordFile(file, stats)
    return stats
  } catch (error) {
    if (mayBeSecret) throw hiddenPathError(error as NodeJS.ErrnoException)
    throw fileFailure(error as NodeJS.ErrnoException, 'open', file)
  }
}

function checkCredential(what: string, value: unknown): string {
  if (typeof value !== 'string') throw invalidType('passwords', `a Map whose ${what}s are strings`, value)
  if (Buffer.byteLength(value) > MAX_CREDENTIAL_LENGTH)
    throw invalidValue('passwords', `has a ${what} of more than ${MAX_CREDENTIAL_LENGTH} bytes`)
  return value
}

/** Validates the allowed CURVE clients. Errors never contain a key. */
export function keySource(name: string, value: unknown): KeySource {
  if (typeof value === 'string') {
    refuseKeyAsPath(name, value, 'pass an array of public keys')
    return { directory: absolutePath(name, value) }
  }
  refusePromise(name, value)
  const keys = new Map<string, ReadonlyMap<string, string>>()
  for (const each of checkIterable(name, value)) {
    refusePromise(name, each)
    if (typeof each === 'string') keys.set(checkPublicKey(name, each), new Map())
    else if (isHandle(zcertKind, each)) addClient(name, clientOf(each), keys)
    else if (typeof each === 'object' && each !== null) addClient(name, each as Partial<KnownClient>, keys)
    else throw invalidType(name, 'public keys, or objects that have one', each)
  }
  return { keys }
}

/** Returns the public key and the metadata of a certificate. */
export function clientOf(certificate: Zcert): KnownClient {
  return { publicKey: publicTxt(certificate), metadata: readMetadata(pointer(certificate)) }
}

/**
 * Checks that a value is iterable. Refuses bytes, which are not clients, and proxies, whose behaviour is
 * unpredictable.
 */
function checkIterable(name: string, value: unknown): Iterable<unknown> {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value) || types.isProxy(value))
    throw invalidType(name, 'the path of a directory, or an iterable of clients', value)
  if (!(Symbol.iterator in value))
    throw invalidType(name, 'the path of a directory, or an iterable of clients', value)
  return value as Iterable<unknown>
}

function addClient(
  name: string,
  { publicKey: key, metadata = [] }: Partial<KnownClient>,
  keys: Map<string, ReadonlyMap<string, string>>,
): void {
  const known = new Map<string, string>()
  for (const entry of checkIterable(`${name}.metadata`, metadata)) {
    if (!Array.isArray(entry)) throw invalidType(`${name}.metadata`, 'entries of names and values', entry)
    known.set(checkMetadataName(entry[0]), checkMetadataValue(entry[1]))
  }
  keys.set(checkPublicKey(name, key), known)
}

/** Validates an IP address or range, and returns it. */
export function checkRange(address: unknown): string {
  const checked = text('address', address)
  if (!parseRange(checked))
    throw invalidValue('address', "must be an IP address or a range like '10.0.0.0/8', without an interface")
  return checked
}

/** Validates a public key in Z85, and returns it. */
export function checkPublicKey(name: string, value: unknown): string {
  if (typeof value !== 'string' || !isKey(value))
    throw invalidValue(name, `must have public keys of ${KEY_CHARACTERS} characters of Z85`)
  if (!mayBePublic(value))
    throw invalidValue(name, 'must have public keys; one of them is invalid, perhaps a secret key')
  return value
}

/** Refuses a promise, such as the result of `Certificate.load` without `await`. */
export function refusePromise(name: string, value: unknown): void {
  if (types.isPromise(value)) throw invalidValue(name, 'cannot be, or contain, a promise; await it first')
}

/**
 * Refuses a path that looks like a key and does not exist. A later error about the missing path would print
 * the key.
 */
export function refuseKeyAsPath(name: string, value: string, instead: string): void {
  if (mayHoldKey(value) && !isVisiblePath(value))
    throw invalidValue(name, `looks like a key, and no such path exists; ${instead}`)
}

/** Returns an absolute path, which does not depend on later changes of the working directory. */
function absolutePath(name: string, value: string): string {
  const checked = text(name, value)
  if (checked === '') throw invalidValue(name, 'must not be empty')
  return resolve(checked)
}
