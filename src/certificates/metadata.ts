import { boundedText, text } from '../common/arguments.ts'
import { invalidValue, outOfRange } from '../common/errors.ts'
import { quoteValue } from '../common/zpl.ts'

/**
 * Names and values that describe the owner of a certificate. Authentication passes them to the application.
 */
export type Metadata = ReadonlyMap<string, string>

/**
 * The maximum encoded size of metadata. CZMQ's `zauth` writes it to a buffer of this size without a bounds
 * check.
 */
export const MAX_METADATA_BYTES = 512
/** The maximum length of a name, which is encoded in one byte. */
const MAX_NAME_BYTES = 255
/**
 * The encoding overhead of an entry: one byte for the length of the name, and four for the length of the
 * value.
 */
const ENTRY_OVERHEAD_BYTES = 5
/** Matches a valid name in a certificate file. A name cannot start or end with `/`. */
const NAME_PATTERN = /^(?!\/)[A-Za-z0-9$\-_@.&+/]+(?<!\/)$/
/** Matches line breaks and other control characters, except the tab. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
const CONTROL_CHARACTER = /[\u0000-\u0008\u000a-\u001f\u007f]/

/**
 * Validates a metadata name, and returns it.
 *
 * @throws TypeError `ERR_INVALID_ARG_TYPE`, `ERR_INVALID_ARG_VALUE`.
 */
export function checkMetadataName(value: unknown): string {
  const name = boundedText('name', value, MAX_NAME_BYTES)
  if (!NAME_PATTERN.test(name))
    throw invalidValue(
      'name',
      'must consist of ASCII letters, digits and $-_@.&+/, and must not start or end with /',
    )
  return name
}

/**
 * Checks that a certificate file can store a metadata value, and returns the value.
 *
 * @throws TypeError `ERR_INVALID_ARG_TYPE`, `ERR_INVALID_ARG_VALUE`.
 */
export function checkMetadataValue(value: unknown): string {
  const checked = text('value', value)
  if (CONTROL_CHARACTER.test(checked))
    throw invalidValue('value', 'must not contain line breaks or other control characters')
  if (Buffer.from(checked).toString() !== checked)
    throw invalidValue('value', 'must not contain half of a surrogate pair')
  if (quoteValue(checked) === null)
    throw invalidValue(
      'value',
      'must not contain both " and \' if it needs quotes, for example because it has a # or outer spaces',
    )
  return checked
}

/**
 * Checks that the metadata is small enough for authentication.
 *
 * @throws RangeError `ERR_OUT_OF_RANGE`.
 */
export function checkMetadataSize(metadata: Metadata): void {
  const size = metadataSize(metadata)
  if (size > MAX_METADATA_BYTES)
    throw outOfRange('metadata', `at most ${MAX_METADATA_BYTES} bytes on the wire`, size)
}

/** Returns the encoded size of metadata in bytes. */
function metadataSize(metadata: Metadata): number {
  const sizes = [...metadata].map(
    ([name, value]) => ENTRY_OVERHEAD_BYTES + Buffer.byteLength(name) + Buffer.byteLength(value),
  )
  return sizes.reduce((sum, each) => sum + each, 0)
}
