import { parseZpl, quoteValue, type ZplItem } from '../common/zpl.ts'
import { isKey, NO_KEY } from './curve-keys.ts'
import { checkMetadataName, checkMetadataSize, checkMetadataValue, type Metadata } from './metadata.ts'

/**
 * Parses and formats CZMQ's certificate files: ZPL (RFC 4) with the sections `metadata` and `curve`.
 * `zcert_load` is not used, because libczmq aborts on some malformed files.
 */

/** The keys and metadata of a certificate. */
export interface CertificateContent {
  /** 40 characters of Z85. */
  readonly publicKey: string
  /** 40 characters of Z85; `null` in a certificate that has only the public key. */
  readonly secretKey: string | null
  readonly metadata: Metadata
}

/**
 * Parses a certificate as CZMQ does, except that unusable keys and metadata are rejected.
 *
 * @throws Error Its message describes the problem, and never contains a key.
 */
export function parseCertificate(file: Uint8Array): CertificateContent {
  const sections = parseZpl(file)
  const curve = findSection(sections, 'curve')
  const publicKey = readKey(curve, 'public-key')
  if (publicKey === null) throw new Error('it has no public key')
  return { publicKey, secretKey: readKey(curve, 'secret-key'), metadata: readMetadata(sections) }
}

/** Returns the items of the first section with this name. CZMQ ignores later sections with the same name. */
function findSection(sections: readonly ZplItem[], name: string): readonly ZplItem[] {
  return sections.find((each) => each.name === name)?.items ?? []
}

function readKey(section: readonly ZplItem[], name: string): string | null {
  const found = section.find((each) => each.name === name)
  if (found === undefined) return null
  const { value, line } = found
  // The message mentions quotes, because they are a likely mistake: without them, a # in the key starts a
  // comment
  if (!isKey(value)) throw new Error(`line ${line} has a ${name} that is not 40 characters of Z85 in quotes`)
  return value === NO_KEY ? null : value
}

/** Reads the `metadata` section. If two entries have the same name, the first is used. */
function readMetadata(sections: readonly ZplItem[]): Metadata {
  const metadata = new Map<string, string>()
  for (const { name, value } of findSection(sections, 'metadata')) {
    if (!metadata.has(name)) metadata.set(checkMetadataName(name), checkMetadataValue(value))
  }
  checkMetadataSize(metadata)
  return metadata
}

const PUBLIC_HEADER = `#   ZeroMQ CURVE Public Certificate
#   Exchange securely, or use a secure mechanism to verify the contents
#   of this file after exchange. Store public certificates in your home
#   directory, in the .curve subdirectory.
`
const SECRET_HEADER = `#   ZeroMQ CURVE **Secret** Certificate
#   DO NOT PROVIDE THIS FILE TO OTHER USERS nor change its permissions.
`

/** Returns the text that `zcert_save_public` would write. */
export function formatPublicFile(certificate: CertificateContent): string {
  return `${formatTimestampLine()}${PUBLIC_HEADER}
${formatMetadata(certificate.metadata)}curve
    public-key = "${certificate.publicKey}"
`
}

/** Returns the text that `zcert_save_secret` would write. */
export function formatSecretFile(certificate: CertificateContent): string {
  return `${formatTimestampLine()}${SECRET_HEADER}
${formatMetadata(certificate.metadata)}curve
    public-key = "${certificate.publicKey}"
    secret-key = "${certificate.secretKey ?? NO_KEY}"
`
}

/** Returns the first line of a certificate. Like CZMQ, it uses local time. */
function formatTimestampLine(): string {
  return `#   ****  Generated on ${formatLocalTime(new Date())} by CZMQ  ****\n`
}

function formatLocalTime(now: Date): string {
  const twoDigits = (value: number): string => String(value).padStart(2, '0')
  const date = [now.getFullYear(), twoDigits(now.getMonth() + 1), twoDigits(now.getDate())].join('-')
  return `${date} ${[now.getHours(), now.getMinutes(), now.getSeconds()].map(twoDigits).join(':')}`
}

function formatMetadata(metadata: Metadata): string {
  const lines = [...metadata].map(([name, value]) => `    ${name} = ${quoteValue(value)}\n`)
  return `metadata\n${lines.join('')}`
}
