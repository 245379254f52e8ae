import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { device, Inventory, secret } from '@czmq/device'
import { freshFolder } from '../../helpers/folder.ts'
import { failOnUnhandledRejections } from '../../helpers/rejections.ts'

failOnUnhandledRejections()

/** The servers run on Linux, outside Wine. */
const ssh = `ssh://ada@127.0.0.1:${process.env.CZMQ_TEST_SSH}`
const telnet = `telnet://ada:lovelace@127.0.0.1:${process.env.CZMQ_TEST_TELNET}`

describe('the installed @czmq/device', () => {
  const folder = freshFolder()

  it('runs a command over ssh, with a password from a helper command, and remembers the host key', async () => {
    const knownHosts = join(folder(), 'known_hosts')
    await using host = device({ url: ssh, password: secret.command('echo lovelace'), knownHosts })
    assert.equal(await host('uname'), 'Linux')
    assert.match(readFileSync(knownHosts, 'utf8'), /ecdsa/)
  })

  it('runs a command over telnet, and records it', async () => {
    const transcript = join(folder(), 'session.txt')
    const host = device(telnet)
    host.record(transcript)
    assert.equal(await host('uname'), 'Linux')
    await host.close()
    assert.match(readFileSync(transcript, 'utf8'), /Linux/)
  })

  it("reads the hosts in files that ssh's configuration includes", async () => {
    writeFileSync(join(folder(), 'lab.conf'), 'Host edge\r\n')
    writeFileSync(join(folder(), 'ssh_config'), `Include "${folder().replaceAll('\\', '/')}/*.conf"\r\n`)
    const hosts = await Inventory.read(join(folder(), 'ssh_config'))
    assert.deepEqual(
      Array.from(hosts, ({ name }) => name),
      ['edge'],
    )
  })

  it('rejects targets that need a POSIX shell on Windows', () => {
    for (const target of ['local://', [ssh, telnet], { url: ssh, transport: 'openssh' } as const])
      assert.throws(() => device(target), /not work on Windows/)
  })
})
