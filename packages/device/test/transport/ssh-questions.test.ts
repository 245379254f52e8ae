import { equal, rejects } from 'node:assert/strict'
import { Keyring } from '../../src/session/keyring.ts'
import { Redactor } from '../../src/session/redact.ts'
import { createSshAnswerer } from '../../src/transport/ssh-questions.ts'

describe("ssh's question about a host key", () => {
  const key = `SHA256:${'a'.repeat(43)}`
  const answer = createSshAnswerer(new Keyring({}, 'h', new Redactor()), key, 'h')
  for (const [version, words] of [
    ['9.2', `is ${key}.`],
    ['10.5', `is: ${key}`],
  ])
    it(`is answered by comparing fingerprints, in the wording of version ${version}`, async () => {
      const question = `ED25519 key fingerprint ${words}\nAre you sure you want to continue connecting (yes/no/[fingerprint])? `
      equal(await answer(question, true), 'yes')
      await rejects(answer(question.replace(':aa', ':bb'), true), { name: 'HostKeyRefused' })
    })
})
