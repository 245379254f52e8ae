import { deepEqual, equal, rejects } from 'node:assert/strict'
import { device, type Place, secret } from '../../src/index.ts'
import { describeWithHost, PASSWORD } from '../bed/linux-host.ts'

describeWithHost('a session with the real su and sudo', (server) => {
  const open = (more: Partial<Place> = {}, user = 'terminal') =>
    device({ ...server.placeOf(user), ...more }, { connectTimeout: 60_000, timeout: 60_000 })

  it('changes the user for one command, or until exit', async () => {
    await using host = open({ secrets: { su: secret(PASSWORD) } })
    deepEqual([await host('sudo -k id -un'), await host("LC_ALL=C su -c 'id -un'")], ['root', 'root'])
    await host('su - postgres')
    equal(await host('id -un'), 'postgres')
    await host('exit')
    await host.enter('privileged')
    equal(await host('id -un'), 'root')
  })

  it('types no password if a variable stands for sudo -S', async () => {
    await using host = open()
    await host('SUDO="sudo -kS"')
    equal((await host.run(`echo ${PASSWORD} | $SUDO sh -c 'sleep 0.2; exit 3'`)).status, 3)
    equal(await host('$SUDO id -un'), 'root')
  })

  it("types no password for sudo -S -p '' in a here-document", async () => {
    await using host = open()
    const line = `echo ${PASSWORD} | sudo -kS -p '' sh -c 'sleep 0.2; exit 3'`
    const { text, status } = await host.run(`sh <<END\n${line}\nEND`)
    deepEqual([text, status, await host('echo next')], ['', 3, 'next'])
  })

  it('satisfies requiretty', async () => {
    await using host = open({}, 'requiretty')
    equal(await host('sudo id -un'), 'root')
  })

  it('does not use secrets.enable, unlike exec()', async () => {
    await using host = open({ password: secret('wrong'), secrets: { enable: secret(PASSWORD) } })
    equal(await host('id -un'), 'terminal')
    await rejects(host('sudo id'), { name: 'AuthenticationFailed' })
    await rejects(host.enter('privileged'), { name: 'AuthenticationFailed' })
    equal((await host.exec('id -un', { sudo: true })).text, 'root')
  })

  it('reports a wrong secrets.su as a failed command, and keeps its user', async () => {
    await using host = open({ secrets: { su: secret('wrong') } })
    await rejects(host('su -'), { name: 'CommandFailed' })
    equal(await host('id -un'), 'terminal')
  })
})
