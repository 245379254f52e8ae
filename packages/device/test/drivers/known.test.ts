import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { checkDriver } from '../../src/drivers/check.ts'
import { common } from '../../src/drivers/data/common.ts'
import { builtInDrivers } from '../../src/drivers/data/index.ts'
import { behaviourOf, findDriver } from '../../src/drivers/registry.ts'
import { type Device, device, driver, secret } from '../../src/index.ts'
import { type Box, type CommandContext, startBox } from '../bed/box.ts'

/** Prompts from published sessions: the first mode, the next one, and the configuration mode. */
const prompts: readonly [name: string, ...shown: (readonly [prompt: string, mode: string])[]][] = [
  ['cisco_xe', ['sw1>', 'exec'], ['sw1#', 'privileged'], ['sw1(config-if)#', 'config']],
  ['arista_eos', ['leaf-3>', 'exec'], ['leaf-3#', 'privileged'], ['leaf-3(config-if-Et1)#', 'config']],
  ['cisco_nxos', ['n9k# ', 'privileged'], ['n9k(config)# ', 'config']],
  ['cisco_asa_ssh', ['fw/act> ', 'exec'], ['fw/act# ', 'privileged'], ['fw/act(config)# ', 'config']],
  ['cisco_xr', ['RP/0/RP0/CPU0:ios#', 'exec'], ['RP/0/RP0/CPU0:ios(config-bgp)#', 'config']],
  ['fortinet', ['FGT60 # ', 'exec'], ['FGT60 (interface) # ', 'config']],
  ['hp_comware', ['<HP>', 'exec'], ['[HP-GigabitEthernet1/0/1]', 'config']],
  ['aruba_osswitch', ['HP-2920# ', 'privileged'], ['HP-2920(vlan-2)# ', 'config']],
  ['aruba_aoscx', ['8320# ', 'privileged'], ['8320(config)# ', 'config']],
  ['huawei', ['<HUAWEI>', 'exec'], ['[~HUAWEI]', 'config'], ['[*HUAWEI-10GE1/0/1]', 'config']],
  ['juniper', ['ada@mx> ', 'exec'], ['ada@mx# ', 'config'], ['% ', 'shell'], ['root@mx:~ # ', 'shell']],
  ['mikrotik_routeros', ['[admin@MikroTik] > ', 'exec'], ['[admin@MikroTik] /ip/address> ', 'exec']],
  [
    'nokia_sros',
    ['A:ny-r1# ', 'exec'],
    ['*A:ny-r1>config>router# ', 'config'],
    ['*A:ny-r1>config>service>vprn$ ', 'config'],
    ['*A:ny-r1# ', 'exec'],
  ],
  ['paloalto_panos', ['admin@PA-220(active)> ', 'exec'], ['admin@PA-220(active)# ', 'config']],
]

describe('the built-in drivers', () => {
  for (const [name, ...shown] of prompts)
    it(`recognise modes by their prompts: ${name}`, () => {
      const { modes } = behaviourOf(findDriver(name))
      let host: string | null = null
      for (const [prompt, mode] of shown) {
        const found = modes.identify(prompt, host)
        equal(found?.mode, mode, prompt)
        host = found?.name ?? host
      }
    })

  for (const data of [common, ...builtInDrivers])
    it(`pass validation: ${data.name}`, () => {
      const inherited = data === common ? [] : Object.values(common.rules ?? {})
      checkDriver(data, { modes: {}, rules: inherited })
    })
})

describe('a router with Junos', () => {
  let changes = false
  let box: Box
  let mx: Device
  const edit = (talk: CommandContext, place: string) => {
    talk.prompt = `\r\n{master:0}[edit${place}]\r\nada@mx# `
  }
  before(async () => {
    box = await startBox({
      prompt: '\r\n{master:0}\r\nada@mx> ',
      commands: {
        configure: (talk) => {
          talk.say('Entering configuration mode\r\n')
          edit(talk, '')
        },
        edit: (talk, place) => edit(talk, ` ${place}`),
        set: () => {
          changes = true
        },
        show: ({ say }) => say('## Last commit: today\r\nversion 1;\r\n'),
        bogus: ({ say }) => say('        ^\r\nunknown command.\r\n'),
        exit: async (talk) => {
          const isSure =
            !changes ||
            (await talk.ask(
              'The configuration has been changed but not committed\r\nExit with uncommitted changes? [yes,no] (yes) ',
            )) !== 'no'
          if (isSure) talk.prompt = '\r\n{master:0}\r\nada@mx> '
          if (isSure) talk.say('Exiting configuration mode\r\n')
        },
      },
    })
    mx = device({
      url: `telnet://127.0.0.1:${box.port}/juniper_junos`,
      secrets: { enable: secret('unused') },
    })
  })
  after(async () => {
    await mx.close()
    await box.stop()
  })

  it('reports its mode, and no part of its prompt appears in a reply', async () => {
    equal(await mx('show'), '## Last commit: today\nversion 1;')
    equal(mx.mode, 'exec')
    await mx.enter('config')
    equal(await mx('show'), '## Last commit: today\nversion 1;')
    equal(await mx('edit interfaces'), '')
    equal(await mx('show'), '## Last commit: today\nversion 1;')
    equal(mx.mode, 'config')
    deepEqual((await mx.run('bogus')).ok, false)
  })

  it("rejects enter('exec') while config mode has uncommitted changes", async () => {
    await mx.enter('config')
    await mx('set system host-name mx2')
    await rejects(mx.enter('exec'), { name: 'CommandFailed', message: /Exit with uncommitted changes/ })
    equal(mx.mode, 'config')
    changes = false
    await mx.enter('exec')
    match(await mx('show'), /^## Last/)
  })
})

describe('a custom driver', () => {
  it('can define modes with custom prompts and secrets', async () => {
    const { name } = driver({
      name: 'olt',
      modes: {
        exec: { prompt: '%h>', to: { config: { send: 'setup', secret: 'setup' } } },
        config: { prompt: /%h\{[^}]*\}#$/, to: { exec: 'quit' } },
      },
      setUp: ['page off'],
      tearDown: ['bye'],
    })
    const box = await startBox({
      prompt: 'olt-7>',
      commands: {
        setup: async (talk) => {
          if ((await talk.ask('Password: ')) === 'word') talk.prompt = 'olt-7{setup-port-3}#'
          else talk.say('Access denied\r\n')
        },
        quit: (talk) => {
          talk.prompt = 'olt-7>'
        },
      },
    })
    const url = `telnet://127.0.0.1:${box.port}`
    const olt = device({ url, driver: name, secrets: { setup: secret('word') } })
    await olt.enter('config')
    equal(olt.mode, 'config')
    await olt.enter('exec')
    await olt.close()
    deepEqual(box.typed, ['', 'page off', 'setup', 'word', 'quit', 'bye'])
    const other = device({ url, driver: name, secrets: { setup: secret('wrong') } })
    await rejects(other.enter('config'), { name: 'AuthenticationFailed', message: /Access denied/ })
    equal(other.mode, 'exec')
    await other.close()
    await box.stop()
  })
})
