import { deepEqual, equal, rejects } from 'node:assert/strict'
import { secret } from '../../src/index.ts'
import { type Console, fixedScript, itConcurrently, withScript } from '../bed/scripted.ts'

const PLACE = { driver: 'cisco-ios', password: secret('pw123') }

/** Writes a text, and pauses at each `|`. */
async function writeInPieces(text: string, console: Console): Promise<void> {
  for (const piece of text.split('|')) await console.stall(piece)
}

describe('a telnet login survives a pause', () =>
  itConcurrently<{ banner?: string; welcome?: string }>(
    {
      'in the frame of a banner': { banner: '##########|######\n# Staff only   #|\n################\n' },
      'after a word of a banner that ends like a prompt': {
        banner: 'Ask <noc@example.org>| or <ops@example.org>|\n or <it@example.org>|.\n',
      },
      'after the space behind such a word': {
        banner: 'Ask <noc@example.org> |or <ops@example.org> |or <it@example.org> |for an account.\n',
      },
      'after "Last login:"': { welcome: 'Last login: |Mon Jan  4 09:00:00 on ttyS0\n' },
      'after "Last failed login:"': { welcome: 'Last failed login:| Mon Jan  4 09:00:00 on ttyS0\n' },
      'after "Last unsuccessful login:"': { welcome: 'Last unsuccessful login: |Mon Jan  4 09:00:00\n' },
    },
    async ({ banner = '', welcome = '' }) => {
      const greet = async (console: Console) => {
        await writeInPieces(banner, console)
        await console.ask('Username: ')
        await console.ask('Password: ')
        await writeInPieces(welcome, console)
      }
      await withScript(
        { ...fixedScript('r1#', { clock: 'noon' }), greet },
        PLACE,
        async ({ host, typed }) => {
          equal(await host('clock'), 'noon')
          deepEqual(typed.slice(0, 3), ['ops', 'pw123', ''])
        },
      )
    },
  ))

describe('a telnet login', () => {
  it('also names the password as a cause if the device asks for the user again', async () => {
    const greet = async (console: Console) => {
      for (;;) {
        await console.ask('Username: ')
        if ((await console.ask('Password: ')) === 'pw123') return
        console.write('% Login invalid\n\n')
      }
    }
    await withScript({ prompt: 'r1#', greet }, { ...PLACE, password: secret('wrong') }, ({ host }) =>
      rejects(host.open(), { name: 'AuthenticationFailed', message: /Check the user and the password/ }),
    )
    await withScript({ prompt: 'r1#', greet }, PLACE, ({ host }) => host.open())
  })

  it('answers the question of a host whose name begins with "last"', async () => {
    const greet = (console: Console) => console.ask('lasthop login: ')
    await withScript({ prompt: 'r1#', greet }, PLACE, async ({ host, typed }) => {
      await host.open()
      equal(typed[0], 'ops')
    })
  })

  it('accepts an unusual prompt between log messages, although the password was not asked for', async () => {
    const message = '\n*Jan  4 09:00:00.123: %LINK-3-UPDOWN: Interface Gi0/1, changed state to up\n-> '
    let timer: NodeJS.Timeout | undefined
    const script = {
      prompt: '-> ',
      greet: ({ write }: Console) => {
        timer = setInterval(() => write(message), 200)
      },
      reply: () => void clearInterval(timer),
    }
    await withScript(script, { password: PLACE.password }, ({ host }) => host.open()).finally(() =>
      clearInterval(timer),
    )
  })
})
