/** Matches a string that could be a mistyped key: 36 to 44 characters, each a Z85 digit or whitespace. */
const KEY_LIKE_PATTERN = /^[0-9A-Za-z.\-:+=^!/*?&<>()[\]{}@%$#\s]{36,44}$/
const HEX_KEY_PATTERN = /^\s*[0-9A-Fa-f]{64}\s*$/
/** Matches exactly 40 Z85 digits that stand alone, are quoted, or follow an equals sign. */
const EMBEDDED_KEY_PATTERN = /(?:^|[\s"'=])[0-9A-Za-z.\-:+=^!/*?&<>()[\]{}@%$#]{40}(?:$|[\s"'])/
const LONG_DIGIT_RUN_PATTERN = /[0-9A-Za-z.\-:+=^!/*?&<>()[\]{}@%$#]{40,}/g
/** Matches the Z85 digits that are rare in file paths. A random key contains about 9 of them. */
const NON_PATH_DIGIT_PATTERN = /[:+=^!*?&<>()[\]{}@%$#]/g
/** Matches a key file on one line: in PEM, or in base64. No usual path starts with so many letters and digits. */
const ENCODED_FILE_PATTERN = /-----BEGIN |^[A-Za-z\d+]{20}[A-Za-z\d+/ ]{80,}={0,2}$/
/** Matches an ordinary path with at least two slashes. About three in a million random keys match it. */
const ORDINARY_PATH_PATTERN = /^[\w.-]*(?:\/[\w.-]+){2,}$/
/** Matches a path that has only its length in common with a key. About one in 50,000 random keys matches it. */
const SHORT_PATH_PATTERN = /^(?=.*[./])(?:[a-z]:)?[\w./ -]{1,44}$/i

/**
 * Whether a string that was passed as a path may be or contain a key, and so must not appear in an error. It
 * detects keys that are quoted, in hexadecimal, or part of a whole certificate, also in base64.
 */
export function mayHoldKey(value: string): boolean {
  if (ENCODED_FILE_PATTERN.test(value)) return true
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
