import { deepEqual, equal, match } from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Box, startBox } from '../bed/box.ts'
import { czmqDevice } from '../bed/command.ts'
import { testFolder } from '../bed/folder.ts'
import { itNeeding } from '../bed/programs.ts'

describe('czmq-device record', () => {
  const folder = testFolder()
  let box: Box
  before(async () => {
    box = await startBox({ prompt: 'r1> ' })
  })
  after(async () => {
    await box.stop()
    folder.remove()
  })
  const host = () => ['--host', `telnet://127.0.0.1:${box.port}`]

  it('runs the commands from stdin, and records a transcript that can be replayed', async () => {
    const file = join(folder.path, 'listed')
    const { out, err, code } = await czmqDevice(['record', file, ...host()], { input: 'version\n\nbogus\n' })
    equal(out, 'Version 1\n a\tb  \nnot a prompt>\n')
    match(err, /^127\.0\.0\.1: The device refused the command\n.*\n {2}% Invalid input detected\n$/)
    equal(code, 1)
    const played = await czmqDevice(['run', 'version', '--host', `replay://${file}`])
    deepEqual([played.out, played.code], [out, 0])
  })

  itNeeding(['script'], 'runs commands typed on a terminal, and answers questions', async () => {
    const args = ['record', join(folder.path, 'typed'), ...host(), '--answer', 'sure\\?=yes', '-t', '20s']
    const typed = [
      ['127.0.0.1> ', 'version\r'],
      ['127.0.0.1> ', 'ask are you sure?\r'],
      // The box does not read the answer, so it treats it as a command
      ['127.0.0.1> ', '\x04'],
    ] as const
    const { out, code } = await czmqDevice(args, { terminal: true, typed })
    match(out, /Version 1\r\n.*are you sure\?/s)
    deepEqual([box.typed.includes('yes'), code], [true, 0])
  })

  it('refuses to record more than one device', async () => {
    const hosts = join(folder.path, 'hosts.csv')
    const line = `telnet://127.0.0.1:${box.port}\n`
    writeFileSync(hosts, `name,url\na,${line}b,${line}`)
    const { err, code } = await czmqDevice(['record', join(folder.path, 'none'), '-i', hosts])
    match(err, /2 devices match, but only one can be recorded/)
    equal(code, 2)
  })
})
