import { deepEqual, equal, rejects } from 'node:assert/strict'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { device } from '../../src/index.ts'
import { type Console, fixedScript, itConcurrently, type Script, withScript } from '../bed/scripted.ts'

const BANNER = ['banner motd @', 'shutdown', '@']
const MACRO = ['macro name off', 'shutdown', '@']
const IOS = { driver: 'ios' }

/** Returns a router that answers the first line of a text with `answer`. */
function createRouter(answer: (console: Console) => string | Promise<string>): Script {
  const script = fixedScript('r1#', {}, { configure: 'r1(config)#', end: 'r1#' })
  return {
    ...script,
    reply: (line, console) =>
      /^(banner|macro)/.test(line) ? answer(console) : script.reply?.(line, console),
  }
}

/** Returns an answer that reads a text, and shows `prompt` before each line. */
function readText(invitation: string, prompt = '') {
  return async (console: Console) => {
    console.write(invitation)
    while ((await console.ask(prompt)) !== '@');
    return ''
  }
}

const listChanges = (typed: readonly string[]) => typed.slice(typed.indexOf('configure terminal') + 1, -1)

describe('configure() sends no text', () => {
  const cases: Record<string, [lines: string[], answer: Parameters<typeof createRouter>[0]]> = {
    'of a refused banner': [BANNER, () => "% Invalid input detected at '^' marker."],
    'of a refused macro': [MACRO, () => 'Command authorization failed.'],
    'after a refusal in unknown words': [BANNER, () => 'The moon is full'],
    'after a refusal that arrives in pieces': [
      BANNER,
      (console) => console.stall('The moon\n').then(() => 'is full'),
    ],
  }
  itConcurrently(cases, ([lines, answer]) =>
    withScript(createRouter(answer), IOS, async ({ host, typed }) => {
      await rejects(host.configure([...lines, 'ntp server a'], { save: true }), { name: 'CommandFailed' })
      deepEqual(listChanges(typed), [lines[0]])
    }),
  )

  it("of a refused banner with onError: 'continue', but the lines after it", () =>
    withScript(
      createRouter(() => 'The moon is full'),
      IOS,
      async ({ host, typed }) => {
        const replies = await host.configure([...BANNER, 'ntp server a'], { onError: 'continue' })
        deepEqual(
          replies.map(({ ok }) => ok),
          [false, true],
        )
        deepEqual(listChanges(typed), [BANNER[0], 'ntp server a'])
      },
    ))
})

describe('configure() sends the other lines', () => {
  const invitation = "Enter TEXT message.  End with the character '@'.\n"
  const cases: Record<string, [lines: string[], answer: Parameters<typeof createRouter>[0]]> = {
    'if the device asks for the text': [BANNER, readText(invitation)],
    'if the device prompts for each line': [BANNER, readText(invitation, '> ')],
    'if the device has a prompt for the text': [BANNER, readText('Go on\n', 'r1(config-banner)#')],
    'if the device waits in silence': [BANNER, readText('')],
    'if the first line was a whole command': [['banner motd ^Call us^', 'ntp server a'], () => ''],
  }
  itConcurrently(cases, ([lines, answer]) =>
    withScript(createRouter(answer), IOS, async ({ host, typed }) => {
      await host.configure(lines, { timeout: 3000, remarks: [/^Go on$/] })
      deepEqual(listChanges(typed), lines)
    }),
  )
})

describe('a transcript with a banner', () => {
  const folder = freshFolder()
  const record = (answer: Parameters<typeof createRouter>[0]) =>
    withScript(createRouter(answer), IOS, async ({ host }) => {
      const file = join(folder(), 'transcript')
      host.record(file)
      await host.configure(BANNER).catch(() => {})
      return `replay://${file}`
    })

  it('replays its text', async () => {
    await using router = device({ url: await record(readText('Enter TEXT message.\n')), ...IOS })
    equal((await router.configure(BANNER))[0]?.ok, true)
  })

  it('replays its refusal', async () => {
    await using router = device({ url: await record(() => 'The moon is full'), ...IOS })
    await rejects(router.configure(BANNER), { name: 'CommandFailed', message: /moon/ })
  })
})
