import { ok } from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { inspect } from 'node:util'

const base64 = (data: string | Buffer) => Buffer.from(data).toString('base64')
const wrap = (text: string, width: number) => text.replace(new RegExp(`.{${width}}(?!$)`, 'g'), '$&\n')
const armour = (kind: string, body: string) =>
  `-----BEGIN ${kind}PRIVATE KEY-----\n${body}\n-----END ${kind}PRIVATE KEY-----\n`

const createNoise = (outputLength: number) => createHash('shake128', { outputLength }).update('key').digest()

const PKCS8 = armour('', `MC4CAQAwBQYDK2VwBCIE${base64(Buffer.of(32, ...createNoise(32)))}`)
const OPENSSH = armour(
  'OPENSSH ',
  wrap(base64(Buffer.concat([Buffer.from('openssh-key-v1\0'), createNoise(227)])), 70),
)
const RSA = armour('RSA ', wrap(`MIIJ${base64(createNoise(2345))}`, 64))
const PUTTY = `PuTTY-User-Key-File-3: ssh-ed25519\nEncryption: none\nComment: ada@home\nPrivate-Lines: 1\n${base64(createNoise(36))}\nPrivate-MAC: 00\n`

/** Texts in the shape of private keys, in the forms that variables and secret stores give them. */
export const KEYS: Readonly<Record<string, string>> = Object.fromEntries([
  ...Object.entries({ PKCS8, OPENSSH, RSA, PUTTY }).flatMap(([name, key]) => [
    [name, key],
    [`${name} on one line`, key.replaceAll('\n', ' ')],
    [`${name} with escapes`, key.replaceAll('\n', '\\n')],
    [`${name} in base64`, base64(key)],
    [`${name} in wrapped base64`, wrap(base64(key), 76)],
    [`${name} URL-encoded`, encodeURIComponent(key)],
  ]),
  ['PKCS8 without its header', PKCS8.split('\n')[1]],
])

/** Asserts that a text or error, with its stack, cause and properties, has no part of the key's data. */
export function assertHidden(key: string, shown: unknown): void {
  const text = inspect(shown, { depth: 9, showHidden: true, maxStringLength: null })
  for (const [part] of key.matchAll(/[a-z\d]{14}/gi))
    ok(!text.toLowerCase().includes(part.toLowerCase()), text)
}
