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

export function encode(key: string, header: Content, content: Content): string[] {
  const parts = [header, {}, {}, content].map((each) => JSON.stringify(each))
  return [DELIMITER, sign(key, parts), ...parts]
}

/** Throws unless the message is signed with `key`. */
export function decode(key: string, frames: Buffer[]): Message {
  const start = frames.findIndex((each) => String(each) === DELIMITER) + 1
  const [signature, ...parts] = frames.slice(start, start + 5)
  const expected = Buffer.from(sign(key, parts))
  if (signature?.length !== expected.length || !timingSafeEqual(signature, expected))
    throw new Error('a message of the kernel has the wrong signature')

  const [header, parent, , content] = parts.map((each) => JSON.parse(String(each)))
  return { type: header.msg_type, parentId: parent.msg_id, content }
}

function sign(key: string, parts: (string | Buffer)[]): string {
  const hmac = createHmac('sha256', key)
  for (const part of parts) hmac.update(part)
  return hmac.digest('hex')
}
