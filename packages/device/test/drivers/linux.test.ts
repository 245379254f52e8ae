import { equal, rejects } from 'node:assert/strict'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { type Device, device, secret } from '../../src/index.ts'
import { HAS_SSHD, type Sshd, startSshd } from '../bed/sshd.ts'

/** Behaves as `sudo`, which asks for a password and has another prompt. */
const SUDO = `sudo() { read -rsp "[sudo] password for ada: " word; echo; [ "$word" = lovelace ] && PS1='root# ' bash --norc || echo 'Sorry.'; }`

describeWith('sshd', HAS_SSHD, 'a host with Linux', () => {
  let server: Sshd
  let host: Device
  before(async () => {
    server = await startSshd()
    const secrets = { password: secret('lovelace') }
    host = device({ ...server.place, driver: 'linux', secrets })
  })
  after(async () => {
    await host.close()
    await server.stop()
  })

  it('is in privileged mode as root and in exec mode otherwise, including after su and sudo', async () => {
    const isRoot = (await host('id -u')) === '0'
    equal(host.mode, isRoot ? 'privileged' : 'exec')
    if (!isRoot) return
    await host('su -s /bin/bash nobody', { newPrompt: true })
    equal(host.mode, 'exec')
    equal((await host.run('sh -c "exit 3"')).status, 3)
    await rejects(host.enter('privileged'), { name: 'AuthenticationFailed', message: /sudo/ })
    await host(SUDO)
    await host('sudo -i')
    equal(await host('echo a'), 'a')
    await host.run('exit')
    await host.run('exit')
    equal(host.mode, 'privileged')
  })
})
