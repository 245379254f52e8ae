import { deepEqual, rejects } from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { device, type Place, secret } from '../../src/index.ts'
import { startBox } from '../bed/box.ts'
import { type PasswordOptions, startPasswordServer } from '../bed/passwords.ts'
import { describeNeeding } from '../bed/programs.ts'

/** What sshd prints instead of running a command. */
const NOTICE = 'WARNING: Your password has expired.\nPassword change required but no TTY available.'

describeNeeding(['ssh'], 'an expired password', () => {
  const folder = freshFolder()

  async function exec(
    transport: NonNullable<Place['transport']>,
    options: PasswordOptions,
  ): Promise<unknown> {
    const server = await startPasswordServer(options)
    const url = `ssh://ada@127.0.0.1:${server.port}/linux`
    const files = { knownHosts: `${folder()}/known`, sshConfig: 'none' }
    const host = device({ url, transport, password: secret('lovelace'), ...files })
    return host.exec('true').finally(() => host.close().then(server.stop))
  }

  for (const transport of ['openssh', 'ssh2'] as const) {
    it(`is named if PAM asks to change it during the login: ${transport}`, () =>
      rejects(exec(transport, { question: 'Current password: ' }), {
        name: 'AuthenticationFailed',
        message: /has expired/,
      }))

    it(`is named if sshd runs no command: ${transport}`, async () => {
      writeFileSync(`${folder()}/sh`, `#!/bin/sh\necho '${NOTICE}' >&2; exit 1`, { mode: 0o755 })
      await rejects(exec(transport, { programs: folder() }), {
        name: 'UnsupportedProtocol',
        message: /The password has expired\. Change it by hand$/,
      })
    })
  }

  it('is named if the session begins with its change, and is not typed there', async () => {
    const box = await startBox({
      prompt: '$ ',
      greet: async ({ ask }) => void (await ask('Current password: ')),
    })
    const host = device(`telnet://ada:lovelace@127.0.0.1:${box.port}`)
    await rejects(host.open().finally(box.stop), {
      name: 'AuthenticationFailed',
      message: /has expired.*The device said: Current password:/,
    })
    deepEqual(box.typed, [])
  })
})
