import { deepEqual, equal, rejects, throws } from 'node:assert/strict'
import { type Device, type DeviceOptions, device, type Rule, secret } from '../../src/index.ts'
import { type Box, type BoxOptions, type CommandContext, startBox } from '../bed/box.ts'

/** For logins that are meant to time out. */
const SHORT_TIMEOUT = { connectTimeout: 500 }

describe('dialogue rules', () => {
  const started: { box: Box; host: Device }[] = []
  afterEach(async () => {
    for (const { box, host } of started.splice(0)) {
      await host.close()
      await box.stop()
    }
  })

  const start = async (
    options: Partial<BoxOptions>,
    rules: Record<string, Rule> = {},
    limits: DeviceOptions = {},
  ): Promise<{ box: Box; host: Device }> => {
    const box = await startBox({ prompt: 'sw1#', ...options })
    const url = `telnet://ada:lovelace@127.0.0.1:${box.port}`
    const host = device({ url, secrets: { code: secret('123') } }, limits)
    for (const [name, rule] of Object.entries(rules)) host.rules.set(name, rule)
    started.push({ box, host })
    return { box, host }
  }

  it('move the session between states with the in and to fields', async () => {
    const { box, host } = await start(
      {
        greet: async ({ ask }) => {
          await ask('login: ')
          await ask('Accept the terms? ')
          await ask('Enter: ')
          await ask('Enter: ')
        },
      },
      {
        user: { in: 'login', when: /login: $/, send: { secret: 'user' }, to: 'terms' },
        terms: { in: 'terms', when: /terms\? $/, send: 'yes', to: 'first' },
        first: { in: 'first', when: /Enter: $/, send: 'one', to: 'code' },
        code: { in: 'code', when: /Enter: $/, send: { secret: 'code' }, to: 'exec' },
      },
    )
    const states: string[] = []
    host.on('state', (state) => states.push(state))
    equal(await host('log'), '')
    deepEqual(box.typed.slice(0, 4), ['ada', 'yes', 'one', '123'])
    deepEqual(states.slice(-6), ['login', 'terms', 'first', 'code', 'learning', 'exec'])
    equal(host.mode, 'exec')
  })

  it("are validated like a driver's rules", () => {
    const { rules } = device('telnet://127.0.0.1')
    throws(() => rules.set('slow', { when: /(a+)+$/, send: 'b' }), {
      name: 'InvalidDriver',
      message: /slow\.when has nested quantifiers/,
    })
  })

  it('fire each time that a mode is entered', async () => {
    const { box, host } = await start({}, { off: { when: 'entered exec', send: 'page off' } })
    await host('log')
    deepEqual(box.typed, ['', 'page off', 'log'])
    await host.close()
    await host('log')
    deepEqual(box.typed, ['', 'page off', 'log', '', 'page off', 'log'])
  })

  for (const question of ['Enter the token: ', 'Accept the terms (yes/no) ', 'Terminal type? '])
    it(`do not answer a login question that no rule matches: ${question}`, async () => {
      const { box, host } = await start(
        { greet: async ({ ask }) => void (await ask(question)) },
        {},
        SHORT_TIMEOUT,
      )
      await rejects(host('log'), { name: 'Timeout', screen: new RegExp(`^${question.slice(0, 8)}`) })
      deepEqual(box.typed, [])
    })

  it("with when: 'silence' wake a silent device, and fire only once by default", async () => {
    const silent =
      (times: number) =>
      async ({ ask }: CommandContext) => {
        for (let count = 0; count < times; count++) await ask('')
      }
    const wake: Rule = { in: 'login', when: 'silence', send: '' }
    const { host } = await start({ greet: silent(1) }, { wake }, SHORT_TIMEOUT)
    equal(await host('log'), '')
    const { host: other } = await start({ greet: silent(2) }, { wake }, SHORT_TIMEOUT)
    await rejects(other('log'), { name: 'Timeout' })
  })

  it('are not needed to report AuthenticationFailed if the device disconnects after a wrong password', async () => {
    const greet: BoxOptions['greet'] = async ({ ask, say, end }) => {
      await ask('Password: ')
      say('% Bad passwords\r\n')
      end()
    }
    const { host } = await start({ greet })
    await rejects(host('log'), { name: 'AuthenticationFailed', message: /Bad passwords/ })
  })

  it('can turn the end of a session into a specific error', async () => {
    const greet: BoxOptions['greet'] = async ({ ask, end }) => {
      await ask('Password: ')
      end()
    }
    const { host } = await start(
      { greet },
      { end: { in: 'login', when: 'end', fail: 'AuthenticationFailed' } },
    )
    await rejects(host('log'), { name: 'AuthenticationFailed' })
    const reload: BoxOptions['commands'] = {
      reload: ({ say, end }) => {
        say('Bye\r\n')
        end()
      },
    }
    const { host: other } = await start({ commands: reload })
    await rejects(other('reload'), { name: 'ConnectionLost' })
    other.rules.set('reload', { in: 'exec', when: 'end' })
    equal(await other('reload'), 'Bye')
    equal(other.mode, null)
  })

  it('with the fail field make the command fail, whether or not they send an answer', async () => {
    const commands: BoxOptions['commands'] = {
      copy: async ({ ask, say }) => say(`\r\n${await ask('Overwrite? ')}\r\n`),
    }
    const { box, host } = await start(
      { commands },
      { no: { when: /Overwrite\? $/, send: 'n', fail: 'CommandFailed' } },
    )
    const { ok, text } = await host.run('copy')
    deepEqual([ok, text], [false, 'Overwrite? n\n\nn'])
    host.rules.set('no', { when: /Overwrite\? $/, fail: 'CommandFailed' })
    await rejects(host('copy'), { name: 'CommandFailed', message: /Overwrite\?/ })
    deepEqual(box.typed, ['', 'copy', 'n', 'copy'])
    // The question is still unanswered, so the session is not reused
    equal(host.mode, null)
    equal(await host('log'), '')
  })
})
