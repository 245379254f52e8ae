// Lines that may be a question or only output. Most are answered only after a long silence.

import { deepEqual, equal } from 'node:assert/strict'
import { setTimeout } from 'node:timers/promises'
import { secret } from '../../src/index.ts'
import { fixedScript, itConcurrently, type Script, withScript } from '../bed/scripted.ts'

const byName = (...texts: string[]) => Object.fromEntries(texts.map((each) => [each, each]))

describe('a login answers this question, but not a label after it:', () =>
  itConcurrently(byName('Enter password below: ', 'Password ada: ', 'Password with OTP: '), (question) => {
    const greet: Script['greet'] = async (console) => {
      await console.ask('Username: ')
      await console.ask(question)
      console.write('Password valid until: ')
      await setTimeout(100)
      console.write('May')
    }
    return withScript({ prompt: 'r1#', greet }, { password: secret('lovelace') }, async ({ host, typed }) => {
      await host.open()
      deepEqual(typed, ['ops', 'lovelace', ''])
    })
  }))

describe('an unlikely pager is answered instead of a timeout:', () =>
  itConcurrently(byName('(more data follows)', 'file.txt lines 1-20'), (pager) => {
    const reply: Script['reply'] = async (line, console) => {
      if (line !== 'show') return ''
      for (const page of ['one', 'two']) {
        await console.key(`${page}\n${pager}`)
        console.write('\r\x1b[K')
      }
      return 'three'
    }
    // The text before the pager's line numbers could be output, so the reply keeps it
    const kept = pager.startsWith('file') ? 'file.txt ' : ''
    return withScript({ prompt: 'r1#', reply }, {}, async ({ host }) =>
      equal(await host('show', { timeout: 2000 }), `one\n${kept}two\n${kept}three`),
    )
  }))

describe("a router's shell has a new prompt after", () =>
  itConcurrently(byName('sh', 'ksh', 'sh -l'), (command) =>
    withScript(
      fixedScript('r1#', { id: 'root' }, { [command]: 'diagnosis 1: ' }),
      { driver: 'cisco-ios' },
      async ({ host }) => {
        await host(command)
        equal(await host('id'), 'root')
      },
    ),
  ))

describe('a router gets the secret su after', () =>
  itConcurrently(byName('start shell user root', 'run start shell csh user root'), (command) => {
    const reply: Script['reply'] = async (line, console) =>
      line === command ? (await console.ask('Password:')) && '' : ''
    return withScript(
      { prompt: 'ops@r1> ', reply },
      { driver: 'junos', secrets: { su: secret('of-root') } },
      async ({ host, typed }) => {
        await host(command)
        equal(typed.at(-1), 'of-root')
      },
    )
  }))
