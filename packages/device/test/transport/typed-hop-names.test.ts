import { deepEqual, equal, rejects } from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { device } from '../../src/index.ts'
import { testFolder } from '../bed/folder.ts'
import { type PasswordServer, startPasswordServer } from '../bed/passwords.ts'
import { describeNeeding, SSH_LOGIN } from '../bed/programs.ts'

describeNeeding(SSH_LOGIN, "the host's name in a question of a hop's ssh", () => {
  const { path, remove } = testFolder()
  let hop: PasswordServer
  let target: PasswordServer
  beforeEach(async () => {
    hop = await startPasswordServer({ programs: `${path}:${process.env.PATH}` })
    target = await startPasswordServer({ password: 'byron' })
  })
  afterEach(() => Promise.all([hop.stop(), target.stop()]))
  after(remove)

  /** Returns the device CORE-SW1, which the hop's ssh calls `shown`. */
  function reachAs(shown: string) {
    const options = `-F none -oHostName=127.0.0.1 -oHostKeyAlias=${shown} -oUserKnownHostsFile=/dev/null -oPubkeyAuthentication=no`
    writeFileSync(`${path}/ssh`, `#!/bin/sh\nPATH=\${PATH#*:}\nexec ssh ${options} "$@"\n`, { mode: 0o700 })
    const files = { knownHosts: `${path}/known`, identity: `${path}/none` }
    return device(
      [
        { url: `ssh://ada:lovelace@127.0.0.1:${hop.port}`, onward: 'shell', ...files },
        `ssh://ada:byron@CORE-SW1:${target.port}`,
      ],
      { connectTimeout: 60_000 },
    )
  }

  it('may differ in case', async () => {
    await using host = reachAs('core-sw1')
    equal(await host('echo a'), 'a')
  })

  it('gets no password if it is another name', async () => {
    await using host = reachAs('core-sw2')
    await rejects(host('echo a'), { name: 'SecretMissing' })
    deepEqual(target.attempts.filter(Boolean), [])
  })
})
