import type { inspect } from 'node:util'
import { type NewFile, PUBLIC_MODE, SECRET_MODE } from '../../certificates/atomic-files.ts'
import { decodeKey } from '../../certificates/curve-keys.ts'
import { checkCertificatePath, SECRET_SUFFIX } from '../../certificates/file.ts'
import { type CertificateContent, formatPublicFile, formatSecretFile } from '../../certificates/text.ts'
import { illegalConstructor, invalidValue } from '../../common/errors.ts'
import { checkOptionNames } from '../../common/options.ts'
import { curveKeypair, curvePublic } from '../../zmq/curve.ts'
import { type CertificateMetadata, checkBoolean, checkKey, toMetadata } from './arguments.ts'
import { loadCertificate, writeFiles, writeNewFiles } from './files.ts'

export type { CertificateMetadata } from './arguments.ts'

/** Options for a new {@link Certificate}. */
export interface CertificateOptions {
  /**
   * Names and string values, at most 512 bytes in total on the wire. Authentication passes them to the
   * application.
   */
  metadata?: CertificateMetadata | undefined
}

/** The keys of a {@link Certificate}: each is 32 bytes, or 40 characters of Z85. */
export interface CertificateKeys extends CertificateOptions {
  /** The public key. It can be omitted if `secretKey` is given. */
  publicKey?: string | Uint8Array | undefined
  /** The secret key. Omit it for a public certificate. */
  secretKey?: string | Uint8Array | null | undefined
}

/** Options of {@link Certificate.save}. */
export interface CertificateSaveOptions {
  /** With `false`, saving fails if either file exists, so that no keys are lost. Default: true. */
  overwrite?: boolean | undefined
}

/** Options of {@link Certificate.load}. */
export interface CertificateLoadOptions {
  /** If `false`, only the public file is read. Default: true. */
  secret?: boolean | undefined
  /** Accept a secret key even if every user of the system can read it. Default: false. */
  allowExposed?: boolean | undefined
}

/** The JSON form of a {@link Certificate}. */
export interface CertificateJson {
  /** See {@link Certificate.publicKey}. */
  publicKey: string
  /** See {@link Certificate.metadata}. */
  metadata: Record<string, string>
}

const CONSTRUCTOR_KEY = Symbol('make')
/** The key of a property for deep comparisons, which cannot read private fields. */
const PUBLIC_CONTENT = Symbol.for('czmq.certificate')
let createCertificate: (content: CertificateContent) => Certificate
let getContent: (certificate: Certificate) => CertificateContent
let hasContent: (value: object) => boolean

/**
 * A CURVE key pair, or a peer's public key, with metadata about the owner. It is immutable. The secret key
 * never appears in errors, `console.log` or JSON. Files use CZMQ's format.
 *
 * For `assert.deepStrictEqual` and `toEqual`, two certificates are equal if they have the same public key and
 * metadata, and both or neither have a secret key. The legacy `assert.deepEqual` finds all certificates equal.
 *
 * @example
 * ```ts
 * const certificate = Certificate.generate({ metadata: { name: 'Pieter Hintjens' } })
 * await certificate.save('server.txt') // and server.txt_secret, for the owner alone
 * await certificate.toPublic().save('for-clients.txt')
 * const again = await Certificate.load('server.txt')
 * ```
 */
export class Certificate {
  readonly #content: CertificateContent

  static {
    createCertificate = (content) => new Certificate(CONSTRUCTOR_KEY, content)
    getContent = (certificate) => certificate.#content
    hasContent = (value) => #content in value
  }

  /** @internal */
  constructor(permission: symbol, content: CertificateContent) {
    if (permission !== CONSTRUCTOR_KEY)
      throw illegalConstructor('Use Certificate.generate, fromKeys or load to create a certificate')
    this.#content = content
    Object.assign(this, { [PUBLIC_CONTENT]: describePublicContent(content) })
    Object.freeze(this)
  }

  /**
   * Creates a certificate with a new key pair.
   *
   * @throws TypeError `ERR_INVALID_ARG_VALUE` for metadata that a certificate file cannot hold, RangeError
   *   `ERR_OUT_OF_RANGE` if the metadata is too large.
   * @throws {@link CzmqError} `ENOTSUP` when libzmq was built without CURVE.
   */
  static generate(options: CertificateOptions = {}): Certificate {
    const metadata = toMetadata(checkOptionNames('options', options, ['metadata']).metadata)
    return createCertificate({ ...curveKeypair(), metadata })
  }

  /**
   * Creates a certificate from existing keys, which are copied.
   *
   * @throws TypeError `ERR_INVALID_ARG_VALUE` for anything other than keys, for a secret key that does not
   *   belong to the public key, and as {@link generate}.
   * @throws {@link CzmqError} `ENOTSUP` when there is a secret key and libzmq was built without CURVE.
   */
  static fromKeys(keys: CertificateKeys): Certificate {
    const { publicKey, secretKey, metadata } = checkOptionNames('keys', keys, [
      'publicKey',
      'secretKey',
      'metadata',
    ])
    const secret = secretKey === undefined || secretKey === null ? null : checkKey('secretKey', secretKey)
    const known =
      publicKey === undefined && secret !== null ? curvePublic(secret) : checkKey('publicKey', publicKey)
    const content = { publicKey: known, secretKey: secret, metadata: toMetadata(metadata) }
    requireKeyPair(content, 'secretKey')
    return createCertificate(content)
  }

  /**
   * Reads a certificate that {@link save} or CZMQ wrote. It reads both keys from `path_secret` if that file
   * exists, and otherwise the public key from `path`.
   *
   * @param path - The path of the public file, at most 248 bytes, because CZMQ would truncate a longer one.
   * @throws TypeError (rejects with) `ERR_INVALID_ARG_VALUE` for an unknown option, or if the keys in the
   *   file are not a pair.
   * @throws {@link CzmqError} (rejects with) `ENOENT`, `EACCES`, `EISDIR`, …, even if the secret file exists
   *   and cannot be read; `EBADMSG` if the file is not a certificate, `EINVAL` if it is a device or a pipe,
   *   `EFBIG` if it exceeds 64 KiB, `ERR_CZMQ_EXPOSED` if every user of the system can read or change the
   *   secret key.
   */
  static async load(path: string, options: CertificateLoadOptions = {}): Promise<Certificate> {
    const checked = checkCertificatePath('path', path)
    const { secret, allowExposed } = checkOptionNames('options', options, ['secret', 'allowExposed'])
    const content = await loadCertificate(checked, {
      secret: checkBoolean('options.secret', secret ?? true),
      refuseExposed: !checkBoolean('options.allowExposed', allowExposed ?? false),
    })
    requireKeyPair(content, 'path')
    return createCertificate(content)
  }

  /** The public key: 40 characters of Z85. */
  get publicKey(): string {
    return this.#content.publicKey
  }

  /** The secret key as 40 characters of Z85; `null` for a public certificate. */
  get secretKey(): string | null {
    return this.#content.secretKey
  }

  /** A copy of the 32 bytes of {@link publicKey}. */
  get publicKeyBytes(): Buffer {
    return decodeKey(this.#content.publicKey)
  }

  /** A copy of the 32 bytes of {@link secretKey}; `null` for a public certificate. */
  get secretKeyBytes(): Buffer | null {
    const { secretKey } = this.#content
    return secretKey === null ? null : decodeKey(secretKey)
  }

  /** A copy of the metadata about the owner. */
  get metadata(): Map<string, string> {
    return new Map(this.#content.metadata)
  }

  /** Returns the certificate without its secret key, which is safe to share. */
  toPublic(): Certificate {
    return createCertificate({ ...this.#content, secretKey: null })
  }

  /**
   * Returns a certificate with the same keys and new metadata.
   *
   * @throws As {@link generate}.
   */
  withMetadata(metadata: CertificateMetadata): Certificate {
    return createCertificate({ ...this.#content, metadata: toMetadata(metadata) })
  }

  /**
   * Writes the public certificate to `path`. If there is a secret key, also writes both keys to
   * `path_secret`, which only the owner can read (mode 0600). Each file is written atomically. CZMQ's
   * `zcert_load` can read them.
   *
   * @param path - The path of the public file, at most 248 bytes.
   * @throws {@link CzmqError} (rejects with) `ENOENT`, `EACCES`, `EISDIR`, `ENOSPC`, …, `EEXIST` if
   *   `overwrite` is false and a file exists. After an error, the files are unchanged.
   */
  async save(path: string, options: CertificateSaveOptions = {}): Promise<void> {
    const { overwrite = true } = checkOptionNames('options', options, ['overwrite'])
    const write = checkBoolean('options.overwrite', overwrite) ? writeFiles : writeNewFiles
    await write(toFiles(this, checkCertificatePath('path', path)))
  }

  /** Returns the value for `JSON.stringify`, without the secret key. */
  toJSON(): CertificateJson {
    return { publicKey: this.publicKey, metadata: Object.fromEntries(this.#content.metadata) }
  }

  /** Returns the text that `console.log` shows, without the secret key. */
  [Symbol.for('nodejs.util.inspect.custom')](_depth: number, options: object, show: typeof inspect): string {
    const { publicKey, metadata } = this.toJSON()
    return `Certificate ${show({ publicKey, secretKey: this.secretKey === null ? null : new HiddenKey(), metadata }, options)}`
  }
}

/** Returns what `console.log` shows of a certificate, in a form that ignores the order of the metadata. */
function describePublicContent({ publicKey, secretKey, metadata }: CertificateContent): string {
  const sorted = [...metadata].sort(([first], [second]) => (first < second ? -1 : 1))
  return JSON.stringify({ publicKey, hasSecretKey: secretKey !== null, metadata: sorted })
}

/** The placeholder that `console.log` shows instead of a secret key. */
class HiddenKey {
  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return '<not shown>'
  }
}

/** Whether a value is a genuine `Certificate`, and not just an object of the same shape. */
export function isCertificate(value: unknown): value is Certificate {
  return typeof value === 'object' && value !== null && hasContent(value)
}

/** Creates a certificate from parsed content, dropping the secret key. */
export function publicCertificate(content: CertificateContent): Certificate {
  return createCertificate({ ...content, secretKey: null })
}

/** Returns the path, text and mode of a certificate's public file. */
export function toPublicFile(certificate: Certificate, path: string): NewFile {
  return { path, text: formatPublicFile(getContent(certificate)), mode: PUBLIC_MODE }
}

function toFiles(certificate: Certificate, path: string): NewFile[] {
  const publicFile = toPublicFile(certificate, path)
  if (certificate.secretKey === null) return [publicFile]
  return [
    { path: path + SECRET_SUFFIX, text: formatSecretFile(getContent(certificate)), mode: SECRET_MODE },
    publicFile,
  ]
}

function requireKeyPair({ publicKey, secretKey }: CertificateContent, name: string): void {
  if (secretKey === null || curvePublic(secretKey) === publicKey) return
  throw invalidValue(name, 'has a secret key that does not belong to the public key')
}
