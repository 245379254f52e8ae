/** The wire format of Jupyter's messaging protocol, version 5. */
import { createHmac, timingSafeEqual } from 'node:crypto'

const DELIMITER = '<IDS|MSG>'

export type Content = Record<string, unknown>

export interface Message {
  type: string
  /** The id of the request that caused this message. */
  parentId: string | undefined
  content: Content
}

/** How a connection file asks to sign messages. An empty key means no signatures. */
export interface Signing {
  key: string
  /** `hmac-` and the name of a hash function; `hmac-sha256` by default. */
  signature_scheme?: string
}

export function encode(signing: Signing, header: Content, content: Content): string[] {
  const parts = [header, {}, {}, content].map((each) => JSON.stringify(each))
  return [DELIMITER, sign(signing, parts), ...parts]
}

/** Throws unless the message has the right signature. */
export function decode(signing: Signing, frames: Buffer[]): Message {
  const start = frames.findIndex((each) => String(each) === DELIMITER) + 1
  const [signature, ...parts] = frames.slice(start, start + 5)
  const expected = Buffer.from(sign(signing, parts))
  const isRight = signature?.length === expected.length && timingSafeEqual(signature, expected)
  if (signing.key !== '' && !isRight) throw new Error('a message of the kernel has the wrong signature')

  const [header, parent, , content] = parts.map((each) => JSON.parse(String(each)))
  return { type: header.msg_type, parentId: parent.msg_id, content }
}

function sign({ key, signature_scheme = 'hmac-sha256' }: Signing, parts: (string | Buffer)[]): string {
  if (key === '') return ''
  const hmac = createHmac(signature_scheme.replace(/^hmac-/, ''), key)
  for (const part of parts) hmac.update(part)
  return hmac.digest('hex')
}
