import { deepEqual, match, ok } from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { itOnLinux } from '../../../../test/helpers/linux.ts'
import { preload } from '../../../../test/helpers/preload.ts'
import { skipWithout } from '../../../../test/helpers/skip.ts'
import { startBox } from '../bed/box.ts'
import { czmqDevice } from '../bed/command.ts'
import { describeNeeding } from '../bed/programs.ts'

/** Marks each flushed file by making it executable. */
const MARK_FLUSHED = 'int fchmod (int, unsigned); int fsync (int file) { return fchmod (file, 0700); }'

describeNeeding(['git'], 'a commit of czmq-device backup --git', () => {
  const folder = freshFolder()

  itOnLinux('has flushed its objects, its branch and the index', async function () {
    const [, major, minor] = /(\d+)\.(\d+)/.exec(String(execFileSync('git', ['--version']))) ?? []
    if (Number(major) === 2 && Number(minor) < 36) skipWithout(this, 'git 2.36')
    const { LD_PRELOAD = '' } = preload(this, MARK_FLUSHED)
    const env = { LD_PRELOAD, GIT_CONFIG_GLOBAL: '/dev/null', GIT_CONFIG_NOSYSTEM: '1' }
    const box = await startBox({
      prompt: 'r1#',
      commands: { show: ({ say }) => say('hostname r1\r\nend\r\n') },
    })
    const args = ['backup', folder(), '-H', `telnet://127.0.0.1:${box.port}/cisco-ios`, '--git']
    const { out, err } = await czmqDevice(args, { env }).finally(() => box.stop())
    match(out, /Committed/, err)

    const repository = join(folder(), '.git')
    const files = readdirSync(repository, { recursive: true, encoding: 'utf8' }).filter((name) =>
      /^(index$|refs\/heads\/.|objects\/\w\w\/.)/.test(name),
    )
    ok(files.length >= 5, String(files))
    deepEqual(
      files.filter((name) => (statSync(join(repository, name)).mode & 0o100) === 0),
      [],
    )
  })
})
