import { equal } from 'node:assert/strict'
import { readSecret, secret } from '../../src/target/secret.ts'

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
