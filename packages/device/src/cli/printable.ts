/**
 * Control characters, which can set colours, move the cursor or retitle the window, and bidirectional
 * controls, which can disguise a name.
 */
const UNPRINTABLE_CHARACTERS = /(?![\n\t])[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu

/**
 * Makes text from a device or an inventory safe for a terminal. Unsafe characters become JSON escapes, so
 * JSON keeps its meaning.
 */
export function escapeUnprintable(text: string): string {
  return text.replace(
    UNPRINTABLE_CHARACTERS,
    (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
}
