import { deepEqual, equal, rejects } from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { getKnownText, readSecret, secret } from '../../src/target/secret.ts'

describe('secret.command()', () => {
  it('does not pass environment variables registered with secret.env() to the command', async () => {
    process.env.DEVICE_TEST_OTHER = 'hidden'
    try {
      const line = 'echo "a$DEVICE_TEST_OTHER"'
      equal(await readSecret(secret.command(line), 'password'), 'ahidden')
      secret.env('DEVICE_TEST_OTHER')
      equal(await readSecret(secret.command(line), 'password'), 'a')
    } finally {
      delete process.env.DEVICE_TEST_OTHER
    }
  })
})

describe('secret.file()', () => {
  const folder = freshFolder()
  const save = (bytes: Buffer) => {
    writeFileSync(join(folder(), 'password'), bytes)
    return secret.file(join(folder(), 'password'))
  }

  for (const encoding of ['utf8', 'utf16le'] as const)
    it(`reads and hides a password that Windows has saved as ${encoding}`, async () => {
      const password = save(Buffer.from('\ufeffrosé\r\n', encoding))
      deepEqual([await readSecret(password, 'password'), getKnownText(password)], ['rosé', 'rosé'])
    })

  it('refuses a legacy code page, without showing the password', () =>
    rejects(readSecret(save(Buffer.from('rosé', 'latin1')), 'password'), {
      name: 'SecretMissing',
      message: 'The password could not be read: line 1 is not UTF-8; save the file as UTF-8',
    }))
})
