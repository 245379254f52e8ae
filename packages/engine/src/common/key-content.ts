/** Matches a key in the formats of PEM, PuTTY and NATS, or a whole file in base64. */
const KEY_CONTENT =
  /-----BEGIN |PuTTY-User-Key-File|\bS[A-Z2-7]{57}\b|^[A-Za-z\d+]{20}[A-Za-z\d+/\s]{80,}=*\s*$/

/** Whether a value is the content of a key file instead of its path. No message may show such a value. */
export function isKeyContent(value: unknown): boolean {
  return KEY_CONTENT.test(String(value instanceof Uint8Array ? Buffer.from(value) : value))
}
