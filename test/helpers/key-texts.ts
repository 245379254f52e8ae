import { match, ok, rejects } from 'node:assert/strict'
import { generateKeyPairSync } from 'node:crypto'
import { inspect } from 'node:util'

/** A text that a user might pass instead of a path, and a secret part of it. */
export type KeyText = readonly [text: string, secret: string]

/** Returns a file's content as it is, on one line, and in base64. */
export function listEncodings(content: string, secret: string): KeyText[] {
  return [
    [content, secret],
    [content.replaceAll('\n', '\\n'), secret],
    [content.replaceAll('\n', ' '), secret],
    [btoa(content), btoa(content).slice(80, 96)],
  ]
}

/** Returns the encodings of a new private key in PEM. */
export function listPemTexts(): KeyText[] {
  const pem = String(generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }))
  return listEncodings(pem, pem.slice(60, 76))
}

/** Returns the forms of a CURVE secret key and of its certificate. */
export function listCurveTexts(): KeyText[] {
  const [key, hex] = ['k3[Qa}7Zr!b0Xw?m9T<c1Lp^e5Vn&d8Hs#f2Jy*g', '3fa9'.repeat(16)]
  const certificate = `curve\n    public-key = "${'0'.repeat(40)}"\n    secret-key = "${key}"\n`
  return [[key, key], [hex, hex], ...listEncodings(certificate, key)]
}

/** Asserts that `use` fails for each text, and that the secret is nowhere in the error or its causes. */
export async function assertHidden(
  texts: readonly KeyText[],
  use: (text: string) => unknown,
  message: RegExp,
): Promise<void> {
  for (const [text, secret] of texts)
    await rejects(
      async () => use(text),
      (error: Error) => {
        ok(!inspect(error, { depth: null }).includes(secret), error)
        match(error.message, message)
        return true
      },
    )
}
