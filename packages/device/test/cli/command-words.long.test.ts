import { deepEqual, doesNotMatch, match } from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Box, startBox } from '../bed/box.ts'
import { czmqDevice } from '../bed/command.ts'
import { testFolder } from '../bed/folder.ts'

const ADVICE = /'ls -l \/tmp'.*\n.* -- ls -l \/tmp\n$/

describe('options in an unquoted command of czmq-device', () => {
  const folder = testFolder()
  let box: Box
  before(async () => {
    box = await startBox({ prompt: 'r1> ', commands: { show: (talk) => talk.say('Version 1\r\n') } })
    writeFileSync(
      join(folder.path, 'index'),
      'Template, Platform, Command\nv.textfsm, .*, sh[[ow]] ver[[sion]]\n',
    )
    writeFileSync(join(folder.path, 'v.textfsm'), 'Value V (\\d+)\n\nStart\n  ^Version $V -> Record\n')
  })
  after(async () => {
    await box.stop()
    folder.remove()
  })

  async function start(line: string, templates = folder.path) {
    const args = line.replace('URL', `telnet://127.0.0.1:${box.port}`).split(' ')
    const result = await czmqDevice(args, { env: { NTC_TEMPLATES_DIR: templates, NET_TEXTFSM: '' } })
    return { ...result, sent: box.typed.splice(0).filter(Boolean) }
  }

  for (const line of [
    'run -H URL shutdown -r now',
    'run -H URL shutdown -h now',
    'run -H URL sort -V file',
    'run crontab -u postgres jobs -H URL',
    'run show -t5s version -H URL',
    'run show -jH URL version',
    'run -H URL rm -r -- folder',
    'run -H URL kill -j -9',
    'run -H URL mysql -plovelace shop',
    'run -H URL shutdown -r',
    'poll -H URL -e 1s ls -r folder',
    'run -H URL systemctl --user restart app',
    'run -H URL mysql --password=lovelace shop',
    'run show -H URL version',
    'run -H URL git checkout -- main',
  ])
    it(`are refused before anything is sent: ${line}`, async () => {
      const { sent, out, err, code } = await start(line)
      deepEqual([sent, out, code], [[], '', 2])
      match(err, ADVICE)
      doesNotMatch(err, /lovelace/)
    })

  it('are refused if the last is -r, which exec does not have', async () => {
    const { out, err, code } = await start('exec -H local:// uname -r')
    deepEqual([out, code], ['', 2])
    match(err, /-r/)
  })

  for (const [words, expected] of [
    [['--', 'show', 'a b', 'log'], 'show a b log'],
    [["show 'a b' log"], "show 'a b' log"],
  ] as const)
    it(`are joined with spaces: ${expected}`, async () => {
      await czmqDevice(['run', '-H', `telnet://127.0.0.1:${box.port}`, ...words])
      deepEqual(box.typed.splice(0).filter(Boolean), [expected])
    })

  it('are refused if the last is -r, and no templates are installed', async () => {
    const { sent, code } = await start('run show version -r -H URL', '')
    deepEqual([sent, code], [[], 2])
  })

  it('cause a warning if the last is -h, which only prints the help', async () => {
    const { sent, err, code } = await start('run -H URL df -h')
    deepEqual([sent, code], [[], 0])
    match(err, /warning: not sent as part of the command: -h\./)
  })

  for (const [line, expected] of [
    ['run -jt 60s show version -rH URL -l2', 'show version'],
    ['run show other -r --template v -H URL', 'show other'],
    ['run show -5 - lines -H URL', 'show -5 - lines'],
    ['run -H URL -- show -r -V -- now -h', 'show -r -V -- now -h'],
  ] as const)
    it(`are unambiguous: ${line}`, async () => {
      const { sent, err, code } = await start(line)
      deepEqual([sent, err, code], [[expected], '', 0])
    })
})
