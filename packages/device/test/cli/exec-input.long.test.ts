import { deepEqual, equal, match } from 'node:assert/strict'
import { execFile, spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { itOnLinux } from '../../../../test/helpers/linux.ts'
import { PROGRAM } from '../bed/command.ts'
import { describeNeeding } from '../bed/programs.ts'

describeNeeding(['setsid', 'mkfifo'], 'the stdin of czmq-device exec', () => {
  const folder = freshFolder()

  /** Runs a script in which `"$@"` is a command that writes its input to a file. */
  function run(script: string, input = '') {
    const file = join(folder(), 'app.conf')
    writeFileSync(file, 'old\n')
    writeFileSync(join(folder(), 'list'), 'a\nb\n')
    const command = [process.execPath, PROGRAM, 'exec', `cat >'${file}'`, '-H', 'local:///bin/sh']
    const result = spawnSync('sh', ['-c', script, 'sh', ...command], {
      cwd: folder(),
      encoding: 'utf8',
      input,
    })
    return { ...result, written: readFileSync(file, 'utf8') }
  }

  for (const [title, script] of Object.entries({
    'a pipe with data': 'echo new | "$@"',
    'a pipe that stays open': 'mkfifo pipe; "$@" <>pipe',
    'an unread file': '"$@" <list',
  }))
    it(`is refused without --stdin if it is ${title}`, () => {
      const { status, stderr, written } = run(script)
      deepEqual([status, written], [2, 'old\n'])
      match(stderr, /nothing was run. Add --stdin - .* --stdin \/dev\/null/)
    })

  it('is refused without --stdin if a Node.js parent has written to it', () => {
    const { status, stderr, written } = run('"$@"', 'new\n')
    deepEqual([status, written], [2, 'old\n'])
    match(stderr, /nothing was run. Add --stdin -/)
    equal(run('"$@" --stdin -', 'new\n').written, 'new\n')
  })

  it('may be the open socket that a Node.js parent provides', async () => {
    const args = [PROGRAM, 'exec', 'echo ran; cat', '-H', 'local:///bin/sh']
    equal((await promisify(execFile)(process.execPath, args)).stdout, 'ran\n')
  })

  it('is sent with --stdin -', () => equal(run('echo new | "$@" --stdin -').written, 'new\n'))

  it('stays unread with --stdin /dev/null', () => {
    const { stdout, written } = run('echo next | { "$@" --stdin /dev/null; cat; }')
    deepEqual([stdout, written], ['next\n', ''])
  })

  for (const [title, script] of Object.entries({
    'an empty pipe': 'true | "$@"',
    'an empty socket': '"$@"',
    "the vault's password": '"$@" --vault-password-file /dev/stdin <list',
  }))
    it(`may be ${title}`, () => {
      const { status, stderr, written } = run(script)
      deepEqual([status, stderr, written], [0, '', ''])
    })

  itOnLinux('may be the file that a loop reads', () =>
    equal(run('while read name; do "$@" && echo $name; done <list').stdout, 'a\nb\n'),
  )
})
