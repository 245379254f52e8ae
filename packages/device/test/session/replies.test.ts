import { deepEqual, equal, rejects } from 'node:assert/strict'
import { device, secret } from '../../src/index.ts'
import { itNeeding } from '../bed/programs.ts'
import { type Console, fixedScript, itConcurrently, type Script, withScript } from '../bed/scripted.ts'

const EVENT = '%OSPF-5-ADJCHG: Process 1, Nbr 192.0.2.7 on Vlan4 from FULL to DOWN, Dead timer expired'
const LOG = `Jun  9 08:15:44.120: ${EVENT}`
const LONG_COMMAND = `show interfaces ${'Ethernet1/1,'.repeat(8)}Ethernet2/2 counters`
const output = (line: string) => (line.startsWith('show') ? `${line.length} letters` : undefined)

describe('a command returns the correct output even if its echo', () => {
  const echoes: Record<string, (line: string, console: Console) => unknown> = {
    'follows a message and another prompt': async (line, { stall, write }) => {
      await stall(`\n${LOG}\ncore#`)
      write(`${line}\n`)
    },
    'follows an unknown message and another prompt': async (line, { stall, write }) => {
      await stall('\nsomebody shouts: who shows interfaces in the end\ncore#')
      write(`${line}\n`)
    },
    'is interrupted by a log message': (line, { write }) =>
      write(`${line.slice(0, 6)}\n${LOG}\n${line.slice(6)}\n`),
    'is interrupted by a log message without line breaks': (line, { write }) =>
      write(`${line.slice(0, 6)}${LOG}\n${line.slice(6)}\n`),
    'restarts after a log message': (line, { write }) => write(`${line.slice(0, 6)}\n${LOG}\ncore#${line}\n`),
    'is wrapped': (line, { write }) => write(`${line.replace(/.{40}/g, '$&\n')}\n`),
    'is wrapped in the style of readline': (line, { write }) => write(`${line.replace(/.{40}/g, '$& \r')}\n`),
    'shows only the end of the command': (line, { write }) =>
      write(line.length > 60 ? `\rcore#$${line.slice(-60)}\n` : `${line}\n`),
    'has its end masked': (line, { write }) => write(`${line.replace(/(?<=^show ).*/, '******')}\n`),
    'ends without a line feed': (line, { write }) => write(`${line}\x1b[24;0H\x1bE\x1b[24;1H`),
  }
  itConcurrently(echoes, (echo) => {
    const script: Script = {
      prompt: 'core#',
      echo: (line, console) => (line.startsWith('show') ? echo(line, console) : console.write(`${line}\n`)),
      reply: output,
    }
    return withScript(script, { driver: 'cisco-ios' }, async ({ host }) => {
      for (const line of ['show vlan', LONG_COMMAND, 'show ip arp']) equal(await host(line), output(line))
    })
  })
})

describe('an echo in which the device puts a name in quotes', () => {
  const script: Script = {
    ...fixedScript('A:r1# ', { show: 'Up' }, { configure: 'A:r1>config# ', exit: 'A:r1# ' }),
    echo: (line, { write }) => write(`${line.replace('uplink ', `uplink${'\b'.repeat(6)}"uplink" `)}\n`),
  }

  it('is not part of the reply to a command or a configuration line', () =>
    withScript(script, { driver: 'nokia-sros' }, async ({ host }) => {
      equal(await host('show router interface uplink detail'), 'Up')
      const [reply] = await host.configure('router interface uplink address 192.0.2.8/32')
      deepEqual([reply?.text, reply?.ok], ['', true])
    }))
})

describe('an output is complete and clean despite', () => {
  const paged = (before: string, pager: string, erase: string) => async (console: Console) => {
    await console.key(`first\n${before}${pager}`)
    return `${erase}rest`
  }
  const stalled = (before: string, behind: string) => async (console: Console) => {
    await console.stall(`first\n${before}`)
    return behind
  }
  const logged = (behind: string) => (console: Console) => {
    console.write(`first\ncore#${behind}`)
    return null
  }
  const cases: Record<string, [reply: (console: Console) => Promise<string> | null, second?: string]> = {
    'a pager prompt in the middle of a line': [
      paged('key abc ', '--More--', `${'\b'.repeat(8)}        ${'\b'.repeat(8)}`),
      'key abc rest',
    ],
    'a space-padded pager prompt in the middle of a line': [
      paged('ab', ' --More-- ', '\x1b[10D\x1b[K'),
      'abrest',
    ],
    'a pager prompt after a wrapped line': [paged('ab', '\x1b[7mlines 1-23 \x1b[m', '\r\x1b[K'), 'abrest'],
    'a pager prompt that is not erased': [paged('ab', '<--- More --->', ''), 'abrest'],
    'a pager prompt that arrives in two parts': [paged('', '--More--', ' or (q)uit\r\x1b[K'), 'rest'],
    'a pause after the word "more"': [stalled(' name lab (more', ' later)'), ' name lab (more later)'],
    'a pause after a colon': [stalled(':', ' Serial Number'), ': Serial Number'],
    'a pause after the text "lines 1-4"': [stalled(' remark lines 1-4', ' only'), ' remark lines 1-4 only'],
    'a pause after a prompt-like line': [stalled('uplink#', '2'), 'uplink#2'],
    'a numbered log message after the prompt': [logged(`\n000912: ${LOG}\n`)],
    'an unterminated log message after the prompt': [logged(`\n1w2d: ${EVENT}`)],
    'a log message on the prompt line': [logged(`2031 Jun  9 08:15:44 core ${EVENT}\n`)],
    'a log message between two prompts': [logged(`\n${LOG}\ncore#`)],
    'a log message in the output': [async () => `first\n\n${LOG}\nsecond`, 'second'],
  }
  itConcurrently(cases, ([reply, second]) => {
    const script: Script = {
      prompt: 'core#',
      reply: (line, console) => (line === 'print' ? reply(console) : output(line)),
    }
    return withScript(script, { driver: 'cisco-ios' }, async ({ host, typed }) => {
      deepEqual((await host('print')).split('\n'), second === undefined ? ['first'] : ['first', second])
      equal(await host('show vlan'), '9 letters')
      equal(typed.at(-1), 'show vlan')
    })
  })
})

describe('a reply', () => {
  it('omits the echo of a long line that the terminal has partly dropped', () => {
    const command = `echo ${'abcdefg'.repeat(200)} | wc -c`
    const script: Script = {
      prompt: 'ada@host:~$ ',
      echo: (line, console) =>
        console.write(
          `${line.length > 1000 ? line.slice(0, 500) + line.slice(903) : line}\n`.replaceAll('\x04', ''),
        ),
      reply: (line, console) => {
        const mark = /'_''(\w+):/.exec(line)?.[1]
        if (mark !== undefined) console.prompt = `_${mark}:0:1> `
        return line.startsWith('echo') ? '1401' : ''
      },
    }
    return withScript(script, {}, async ({ host }) => equal(await host(command), '1401'))
  })

  it('keeps the log messages in a displayed file', () =>
    withScript(fixedScript('core#', { more: `Crash report\n${LOG}` }), {}, async ({ host }) =>
      equal(await host('more flash:last'), `Crash report\n${LOG}`),
    ))

  it('is not ended by the extra prompt after a single-key answer', () => {
    const reply: Script['reply'] = async (line, { key, stall }) => {
      if (line === 'clear') await key('Sure? [confirm]')
      await stall(line === 'clear' ? 'y\n' : '')
      return output(line)
    }
    return withScript({ prompt: 'core#', reply }, {}, async ({ host }) => {
      equal(await host('clear', { answers: [[/confirm/, 'y']] }), 'Sure? [confirm]y')
      equal(await host('show vlan'), '9 letters')
    })
  })

  itNeeding(['script'], 'is not ended by the extra prompt after a single-key answer in a shell', async () => {
    await using host = device('local:///bin/bash --norc')
    equal(
      await host('read -s -n 1 -p "Sure? " key; echo "<$key>"', { answers: [[/Sure\? $/, 'y']] }).then(
        (text) => text.endsWith('<y>'),
      ),
      true,
    )
    equal(await host('echo next'), 'next')
  })

  it('counts as a refusal if the device redisplays the command at the prompt, and the next command still works', () => {
    const reply: Script['reply'] = (line, { write }) => {
      if (line !== 'bogus') return output(line)
      write('Try again\n> bogus')
      return null
    }
    return withScript({ prompt: '> ', reply }, {}, async ({ host }) => {
      await rejects(host('bogus'), { name: 'CommandFailed', message: /Try again$/ })
      equal(await host('show vlan'), '9 letters')
    })
  })

  it("omits sudo's password prompt", () => {
    const reply: Script['reply'] = async (line, { ask }) =>
      line === 'sudo id' && (await ask('[sudo] password for ops: ')) === 'word' ? 'root' : undefined
    return withScript({ prompt: 'core#', reply }, { password: secret('word') }, async ({ host }) =>
      equal(await host('sudo id'), 'root'),
    )
  })
})

describe('a session recognises the changed prompt after a command that', () => {
  const cases: Record<
    string,
    [driver: string, before: string, command: string, after: string, mode: string]
  > = {
    'switches the firewall context': ['cisco-asa', 'fw/admin# ', 'changeto system', 'fw# ', 'privileged'],
    'adds a prefix to the host name': ['cisco-nxos', 'leaf# ', 'rollback x', 'new-leaf# ', 'privileged'],
    'changes a host name in angle brackets': ['huawei-vrp', '<old>', 'rollback x', '<branch>', 'exec'],
    'removes the host name from the prompt': [
      'cisco-xr',
      'RP/0/RP0/CPU0:pe#',
      'go',
      'RP/0/RP0/CPU0:(config-bgp-vrf)#',
      'config',
    ],
    'sets the host name, with the common driver': ['common', '[old]', 'sysname branch', '[branch]', 'exec'],
    'changes the directory in PowerShell': [
      'common',
      'PS C:\\Users\\ops> ',
      'cd ..\\..',
      'PS C:\\> ',
      'exec',
    ],
  }
  itConcurrently(cases, ([driver, before, command, after, mode]) =>
    withScript(fixedScript(before, { show: 'up' }, { [command]: after }), { driver }, async ({ host }) => {
      deepEqual([await host(command), await host('show'), host.mode], ['', 'up', mode])
    }),
  )
})

describe('during login, a session', () => {
  const questions: Record<string, [question: string, driver: string, answer: string | null]> = {
    'sends the password at a password prompt': ["ops@new-york's password: ", 'common', 'word'],
    'declines an offer to change the password': [
      'The password is old. Change now? [Y/N]:',
      'huawei-vrp',
      'N',
    ],
    'declines an offer to change the password with the driver autodetect': [
      'Change now? [Y/N]:',
      'autodetect',
      'N',
    ],
    'does not send the password to a yes/no question': ['Keep this password (yes/no):', 'common', null],
    'does not send the password at "Enter new password:"': ['Enter new password:', 'common', null],
    'does not send the password at "Retype password:"': ['Retype password:', 'common', null],
  }
  itConcurrently(questions, ([question, driver, answer]) => {
    const place = {
      driver,
      password: secret('word'),
      options: answer === null ? { connectTimeout: 500 } : {},
    }
    return withScript(
      { prompt: '<r1>', greet: ({ ask }) => ask(question) },
      place,
      async ({ host, typed }) => {
        await (answer === null ? rejects(host.open(), /Timeout|AuthenticationFailed/) : host.open())
        equal(typed[0], answer ?? undefined)
      },
    )
  })
})

describe('a login succeeds', () => {
  const keys: Record<string, [driver: string, prompt: string, question: string, key: string]> = {
    'after the FortiOS banner': ['fortios', 'fw # ', "(Press 'a' to accept):", 'a'],
    'after declining to view the RouterOS licence': [
      'routeros',
      '[ops@r] > ',
      'Do you want to see the software license? [Y/n]: ',
      'n',
    ],
  }
  itConcurrently(keys, ([driver, prompt, question, wanted]) =>
    withScript(
      { prompt, greet: async ({ key }) => equal(await key(question), wanted) },
      { driver },
      ({ host }) => host.open(),
    ),
  )

  it('on a console that shows its prompt only after Enter is pressed several times', () => {
    const greet = async ({ key }: Console) => [await key(), await key(), await key()]
    return withScript({ prompt: 'r1#', greet }, { options: { connectTimeout: 150 } }, ({ host }) => {
      host.rules.set('wake', { when: 'silence', send: '', times: 50 })
      return host.open()
    })
  })
})
