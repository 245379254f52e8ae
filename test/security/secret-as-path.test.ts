import assert from 'node:assert/strict'
import { once } from 'node:events'
import {
  Authenticator,
  Certificate,
  Context,
  curveClient,
  curveServer,
  Push,
  zcert,
} from '../../src/index.ts'
import { assertHidden, type KeyText, listCurveTexts, listPemTexts } from '../helpers/key-texts.ts'
import { collectWarnings } from '../helpers/warnings.ts'

describe('a secret in place of its path', () => {
  const keys = [...listCurveTexts(), ...listPemTexts()]

  it('is not shown in the errors for certificates', async () => {
    using context = new Context()
    using socket = new Push({ context })
    const certificate = Certificate.generate()
    const uses: ((text: string) => unknown)[] = [
      (text) => Certificate.load(text),
      (text) => zcert.load(text),
      (text) => curveServer(socket, { certificate: text, allow: '*' }),
      (text) => curveServer(socket, { certificate, allow: text }),
      (text) => curveClient(socket, { certificate: text, serverKey: certificate.publicKey }),
    ]
    for (const use of uses) await assertHidden(keys, use, /looks like a key/)
  })

  it('is not shown in the error or the warning for a password file', async () => {
    using context = new Context()
    using authenticator = new Authenticator({ context })
    const passwords: KeyText[] = [
      ['ada=sesame', 'sesame'],
      ['# users/groups\nada=sesame\n', 'sesame'],
    ]
    await assertHidden([...passwords, ...keys], (text) => authenticator.plain(text), /^ENOENT: .*not shown/)
    assert.throws(() => authenticator.plain('/missing/env=test/passwords'), /env=test/)
    assert.throws(() => authenticator.plain('config/production-broker-passwords.txt'), /broker-passwords/)
    const warnings = await collectWarnings(async () => {
      const warned = once(process, 'warning')
      authenticator.plain('ada=sesame', { allowExposed: true })
      await warned
    })
    assert.match(String(warnings), /no user can connect: ENOENT/)
    assert.doesNotMatch(String(warnings), /sesame/)
  })
})
