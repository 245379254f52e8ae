// Names, banners and data may contain the words that patterns look for.

import { deepEqual, equal, rejects } from 'node:assert/strict'
import { setTimeout } from 'node:timers/promises'
import { secret } from '../../src/index.ts'
import { Keyring } from '../../src/session/keyring.ts'
import { Redactor } from '../../src/session/redact.ts'
import { createSshAnswerer } from '../../src/transport/ssh-questions.ts'
import { fixedScript, itConcurrently, type Script, withScript } from '../bed/scripted.ts'

const IOS = { driver: 'cisco-ios' }

function backUp(lines: readonly string[], options: { secrets?: 'hide' } = {}): Promise<string[]> {
  const script = fixedScript('r1#', { show: ['hostname r1', ...lines, 'end'].join('\n') })
  return withScript(script, IOS, async ({ host }) => (await host.backup(options)).split('\n').slice(1, -1))
}

describe('a backup', () => {
  it('keeps the lines of a banner that look volatile or like a log message', async () => {
    const lines = [
      'Current configuration: by Ansible',
      'Time source is ntp1',
      '%SYS-5-CONFIG_I: Call us first',
    ]
    const banner = ['banner motd ^C', ...lines, '^C']
    deepEqual(await backUp(banner), banner)
  })

  it('does not hide what follows a keyword in a name or in free text', async () => {
    const lines = [
      'ip prefix-list TURKEY seq 5 permit 10.1.0.0/16',
      'ip prefix-list api-key seq 5 deny 10.2.0.0/16',
      'route-map BY-PASS deny 20',
      'access-list 101 remark token ring of the community hall',
      'access-list OUT extended permit tcp object RSA-TOKEN any',
      'ip nat pool SWEPT 10.0.0.1 10.0.0.9 netmask 255.255.255.0',
      'snmp-server location Des Moines',
      ' description token server of the community hall',
    ]
    deepEqual(await backUp(lines, { secrets: 'hide' }), lines)
  })

  it('hides the secrets next to such names', async () => {
    const lines = [
      'username TURKEY secret 0 @',
      'event manager environment API_TOKEN @',
      ' ip pim hello-authentication ah-md5 3 @',
      'snmp host 192.0.2.1 enable version 2c @',
    ]
    const fill = (text: string) => lines.map((line) => line.replace('@', text))
    deepEqual(await backUp(fill('Tulip'), { secrets: 'hide' }), fill('<hidden>'))
  })
})

describe('a command succeeds:', () =>
  itConcurrently(
    {
      'with "denied" in the name of a file': [
        'verify /md5 flash:acl-denied.txt',
        'verify /md5 (flash:acl-denied.txt) = 0f',
      ],
      'with "failed" in the name of a file': [
        'copy run flash:failed-upgrade.cfg',
        'Writing flash:failed-upgrade.cfg',
      ],
      'if it shows a banner that looks like a refusal': ['show banner motd', '*** Access denied ***'],
    },
    ([command = '', text = '']) =>
      withScript(fixedScript('r1#', { [command]: text }), IOS, async ({ host }) =>
        equal(await host(command), text),
      ),
  ))

describe("a pause in a router's output does not end it or remove text:", () =>
  itConcurrently(
    {
      '"sh run", which starts no shell': ['sh run', 'interface Eth'],
      'JSON with the words of a pager': ['show hint', '{"hint":"Press Enter to continue"'],
      'a range of lines': ['show import', 'Importing lines 1-500'],
    },
    ([command = '', start = '']) => {
      const reply: Script['reply'] = async (line, console) => {
        if (line !== command) return ''
        console.write(start)
        await setTimeout(400)
        return ' ok'
      }
      return withScript({ prompt: 'r1#', reply }, IOS, async ({ host }) =>
        equal(await host(command), `${start} ok`),
      )
    },
  ))

describe('a login', () => {
  itConcurrently(
    {
      'answers the question for the user will': ['Password for will@fw1:', 'fw1#'],
      'answers the question of the host policy-gw': ["ops@policy-gw's password: ", 'fw1#'],
      'does not take the prompt of more-sw1 for a pager': ['Password: ', '<more-sw1>'],
    },
    ([question, prompt = '']) =>
      withScript(
        { prompt, greet: (console) => console.ask(question), reply: (line) => line && 'noon' },
        { password: secret('lovelace') },
        async ({ host, typed }) => deepEqual([await host('show clock'), typed[0]], ['noon', 'lovelace']),
      ),
  )

  it('fails with ConnectionLost if a busy device has "denied" in its banner', () => {
    const greet: Script['greet'] = async (console) => {
      console.write('Unauthorized access is denied\nAll lines are busy\n')
      console.end()
    }
    return withScript({ prompt: '', greet }, {}, ({ host }) =>
      rejects(host.open(), { name: 'ConnectionLost' }),
    )
  })

  for (const [question, name] of Object.entries({
    "vscode@factory-sw1's password: ": 'password',
    '(artifactory@encoder1) Password: ': 'password',
    'Password for otp@duo:': 'password',
    'Password for token: ': 'password',
    '(ada@sw1) Verification code: ': 'code',
    '(password@sw1) One-time password: ': 'code',
  }))
    it(`over ssh answers ${JSON.stringify(question)} with the ${name}`, async () => {
      const keyring = new Keyring({ password: secret('password'), code: secret('code') }, 'h', new Redactor())
      equal(await createSshAnswerer(keyring, 'known', 'h')(question, true), name)
    })
})
