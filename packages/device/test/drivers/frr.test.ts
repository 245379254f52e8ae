import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { type Device, device, secret } from '../../src/index.ts'
import { testFolder } from '../bed/folder.ts'
import { HAS_FRR, startRouter } from '../bed/frr.ts'

const TEMPLATE = `Value VERSION (\\S+)
Value HOSTNAME (\\S+)

Start
  ^FRRouting \${VERSION} \\(\${HOSTNAME}\\) -> Record
`

describeWith('frr', HAS_FRR, 'a router with FRRouting', () => {
  let router: Awaited<ReturnType<typeof startRouter>>
  let sw1: Device
  before(async () => {
    router = await startRouter()
    const url = `telnet://:zebra@127.0.0.1:${router.port}/frr`
    sw1 = device({ url, secrets: { enable: secret('zebrapw') } })
  })
  after(async () => {
    await sw1.close()
    await router.stop()
  })

  it('runs commands, even with the generic driver', async () => {
    match(await sw1('show version'), /^FRRouting \d.*\(sw1\)/)
    const other = device(`telnet://:zebra@127.0.0.1:${router.port}`)
    match(await other('show version'), /^FRRouting \d.*\(sw1\)/)
    await other.close()
  })

  it('parses output into rows with a TextFSM template', async () => {
    const { path, remove } = testFolder()
    const file = join(path, 'version.textfsm')
    writeFileSync(file, TEMPLATE)
    const [row] = (await sw1.run('show version')).rows(file)
    equal(row?.hostname, 'sw1')
    remove()
  })

  it('can be configured with plain commands; a refused line rejects with CommandFailed', async () => {
    await sw1('enable\nconfigure terminal\nip route 10.9.0.0/16 Null0')
    // Lines after a refused one are not sent, because they could apply to the wrong block
    await rejects(sw1('bogus\nip route 10.8.0.0/16 Null0'), {
      name: 'CommandFailed',
      message: /Unknown command: bogus/,
    })
    await sw1('end')
    const routes = (await sw1('show running-config'))
      .split('\n')
      .filter((line) => line.startsWith('ip route'))
    deepEqual(routes, ['ip route 10.9.0.0/16 Null0'])
  })

  it('switches modes with enter(), and tracks mode changes made by commands', async () => {
    equal(await sw1('show version').then(() => sw1.mode), 'privileged')
    await sw1.enter('config')
    equal(sw1.mode, 'config')
    await sw1.enter('exec')
    equal(sw1.mode, 'exec')
    await sw1('enable\nconfigure terminal')
    equal(sw1.mode, 'config')
    await sw1.enter('privileged')
    match(await sw1('show running-config'), /^hostname sw1$/m)
    await rejects(sw1.enter('bios'), { name: 'ModeUnreachable', message: /exec, privileged, config/ })
    equal(sw1.mode, 'privileged')
  })

  it('stays in exec mode without an enable secret, and enter() rejects with SecretMissing', async () => {
    const other = device(`telnet://:zebra@127.0.0.1:${router.port}/frr`)
    match(await other('show version'), /^FRRouting/)
    equal(other.mode, 'exec')
    await rejects(other.enter('config'), { name: 'SecretMissing', message: /secrets\.enable/ })
    equal(other.mode, null)
    await other.close()
  })

  it('rejects a wrong enable password', async () => {
    const url = `telnet://:zebra@127.0.0.1:${router.port}/frr`
    const other = device({ url, secrets: { enable: secret('wrong') } })
    await rejects(other('show version'), { name: 'AuthenticationFailed' })
  })
})
