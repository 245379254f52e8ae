import { equal, rejects } from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { type Device, device, secret } from '../../src/index.ts'
import { HAS_SSHD, type Sshd, startSshd } from '../bed/sshd.ts'

/** Scripts that stand for the real programs, so that the test uses no other account of the machine. */
const PROGRAMS = {
  id: 'echo "$USER_ID"',
  su: `USER_ID=1000 PS1='ada$ ' exec bash --norc`,
  sudo: `for try in 1 2 3; do
    read -rsp '[sudo] password for ada: ' word || exit 1; echo
    [ "$word" = "$(cat ~/password)" ] && USER_ID=0 PS1='root# ' exec bash --norc
    echo 'Sorry, try again.'
  done`,
}

describeWith('sshd', HAS_SSHD, 'a host with Linux', () => {
  let server: Sshd
  let host: Device
  before(async () => {
    server = await startSshd([], (home) => {
      mkdirSync(join(home, 'bin'))
      for (const [name, text] of Object.entries(PROGRAMS))
        writeFileSync(join(home, 'bin', name), `#!/usr/bin/env bash\n${text}\n`, { mode: 0o755 })
      return `HOME=${home} PATH=${home}/bin:$PATH USER_ID=0 exec bash --norc`
    })
    host = device({ ...server.place, driver: 'linux', secrets: { password: secret('lovelace') } })
    // Fail if the folder is mounted with noexec, because the shell would then run the real su and sudo
    await host('test -x ~/bin/su && test -x ~/bin/sudo')
  })
  after(async () => {
    await host.close()
    await server.stop()
  })

  it('is in privileged mode as root and in exec mode otherwise, including after su and sudo', async () => {
    await host('echo lovelace >~/password')
    equal(host.mode, 'privileged')
    await host('su -s /bin/bash ada', { newPrompt: true })
    equal(host.mode, 'exec')
    equal((await host.run('sh -c "exit 3"')).status, 3)
    await host('sudo -i')
    equal(host.mode, 'privileged')
    equal(await host('echo a'), 'a')
    await host.run('exit')
    equal(host.mode, 'exec')
    await host.run('exit')
    equal(host.mode, 'privileged')
  })

  it('does not enter privileged mode if sudo refuses the password', async () => {
    await host('echo other >~/password')
    await host('su ada')
    await rejects(host.enter('privileged'), {
      name: 'AuthenticationFailed',
      message: /password .* was not accepted/,
    })
  })
})
