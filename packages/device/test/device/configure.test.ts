import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { chmodSync } from 'node:fs'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { type CommandFailed, config, type Device, device, secret } from '../../src/index.ts'
import { HAS_FRR, startRouter } from '../bed/frr.ts'

describeWith('frr', HAS_FRR, 'configuring an FRRouting router', () => {
  let router: Awaited<ReturnType<typeof startRouter>>
  let sw1: Device
  const running = async () => (await sw1('show running-config')).split('\n').filter((line) => line !== '!')
  before(async () => {
    router = await startRouter()
    const url = `telnet://:zebra@127.0.0.1:${router.port}/frr`
    sw1 = device({ url, secrets: { enable: secret('zebrapw') } })
  })
  after(async () => {
    await sw1.close()
    await router.stop()
  })

  it('configure() sends the lines one by one, and restores the previous mode', async () => {
    const replies = await sw1.configure(config`
      ! a comment
      vrf red
       ip route ${['10.1.0.0/16', '10.2.0.0/16']} Null0
      exit
      end
      ip route 10.9.0.0/16 Null0`)
    deepEqual(
      replies.map(({ command, ok }) => [command.trim(), ok]),
      [
        ['vrf red', true],
        ['ip route 10.1.0.0/16 Null0', true],
        ['ip route 10.2.0.0/16 Null0', true],
        ['exit', true],
        ['end', true],
        ['ip route 10.9.0.0/16 Null0', true],
      ],
    )
    equal(sw1.mode, 'privileged')
    match(
      (await running()).join('\n'),
      /^vrf red\n ip route 10\.1.*\n ip route 10\.2.*\nexit-vrf\nip route 10\.9/m,
    )
  })

  it('detect() identifies the driver, and backup() returns the configuration', async () => {
    equal(await sw1.detect(), 'frr')
    const backup = await sw1.backup()
    match(backup, /^!\nfrr version [\s\S]*\nenable password zebrapw\n[\s\S]*\nend$/)
    equal(await sw1.backup({ secrets: 'hide' }), backup.replace(/(?<=password )zebra.*/g, '<hidden>'))
  })

  it('configure() stops at a refused line, and its error includes the earlier replies', async () => {
    await rejects(
      sw1.configure('ip route 10.8.0.0/16 Null0\nbogus\nip route 10.7.0.0/16 Null0'),
      (error: CommandFailed) => {
        equal(error.name, 'CommandFailed')
        match(error.reply.text, /^% .*Unknown command: bogus/)
        deepEqual(
          error.replies.map(({ command }) => command),
          ['ip route 10.8.0.0/16 Null0'],
        )
        return true
      },
    )
    equal(sw1.mode, 'privileged')
    await sw1.enter('exec')
    const replies = await sw1.configure(['bogus', 'no ip route 10.8.0.0/16 Null0'], { onError: 'continue' })
    deepEqual(
      replies.map(({ ok }) => ok),
      [false, true],
    )
    equal(sw1.mode, 'exec')
    await sw1.enter('privileged')
    equal(
      (await running()).some((line) => /10\.[78]\./.test(line)),
      false,
    )
  })

  it('configure() rejects with CommandFailed if a save or a line fails', async () => {
    chmodSync(router.folder, 0o755)
    await rejects(sw1.configure([], { save: true }), {
      name: 'CommandFailed',
      message: /"write memory" failed: Can't .*configuration file/,
    })
    await rejects(sw1.configure('ip route 10.0.0.0/8 Null0 1000'), { name: 'CommandFailed' })
    equal(sw1.mode, 'privileged')
  })

  it('configure() rejects invalid lines before sending anything', async () => {
    const before = await running()
    const route = 'ip route 10.6.0.0/16 Null0'
    await rejects(sw1.configure([route, 'description x\nreload']), {
      name: 'InvalidTemplate',
      message: /Line 2 has a line break/,
    })
    await rejects(sw1.configure([route, 'description why?']), {
      name: 'InvalidTemplate',
      message: /Line 2 has a "\?"/,
    })
    await rejects(sw1.configure([route, 'enable secret <hidden>']), {
      name: 'InvalidTemplate',
      message: /Line 2 has <hidden> in place of a secret/,
    })
    await rejects(sw1.configure(route, { confirm: 5 }), {
      name: 'InvalidDriver',
      message: /no command to confirm/,
    })
    await rejects(sw1.configure(route, { onError: 'discard' }), {
      name: 'InvalidDriver',
      message: /no command to discard/,
    })
    await rejects(sw1.configure(route, { onError: 'ask' as never }), { name: 'TypeError' })
    await rejects(device(`telnet://:zebra@127.0.0.1:${router.port}`).configure(route), {
      name: 'InvalidDriver',
      message: /add the field configuration/,
    })
    deepEqual(await running(), before)
  })
})
