// Programs that ask for a password or start another shell. Scripts replace su and sudo, because the real
// programs need user accounts.

import { deepEqual, doesNotMatch, equal, rejects } from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { accessSync, constants, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { type Device, device, secret } from '../../src/index.ts'
import { testFolder } from '../bed/folder.ts'
import { withShell } from '../bed/local-shell.ts'
import { describeNeeding } from '../bed/programs.ts'

/** Returns a program that asks a question, and appends its name and the answer to the file `answers`. */
const asking = (question: string, rest = '', seconds = 50) =>
  `#!/bin/bash\nread -rs -t ${seconds} -p "${question}" word; echo; echo "\${0##*/} $word" >>~/answers\n${rest}\n`
const RUN_OR_START = `[ "$1" = -c ] && exec sh -c "$2"; PS1='other@web1:~$ ' exec bash --norc`
const RUN_PROGRAM = 'for word; do case $1 in psql | slow) exec "$@" ;; esac; [ "$1" = -c ] || shift; done'
const FILES = {
  su: asking('Password: ', RUN_OR_START),
  sudo: asking('[sudo] password for ada: ', `[ "$1" = true ] && exit; ${RUN_PROGRAM}; ${RUN_OR_START}`),
  psql: `#!/bin/sh\n[ "$1" = -c ] && exec slow\nwhile printf 'postgres=# '; read -r line; do [ "$line" ] && echo "1 row"; done\n`,
  // The pause is longer than the silence after which a new prompt is accepted
  slow: `#!/bin/sh\nprintf 'Stopping... '; sleep 0.3; echo stopped; exit 4\n`,
  'sudo-rs': asking('[sudo: authenticate] Password: '),
  other: asking('Password: ', '', 0.3),
  deploy: '#!/bin/sh\nsudo true\n',
  answers: '',
}

for (const shell of ['bash --norc', 'dash', 'zsh -f'])
  describeNeeding([shell.replace(/ .*/, ''), 'script'], `in ${shell},`, () => {
    let folder: ReturnType<typeof testFolder>
    let host: Device
    beforeEach(() => {
      folder = testFolder()
      const { path } = folder
      for (const [name, text] of Object.entries(FILES)) writeFileSync(join(path, name), text, { mode: 0o755 })
      // Fail early if the scripts are not executable, because the shell would then run the real su and sudo
      accessSync(join(path, 'su'), constants.X_OK)
      host = device({
        url: `local:///usr/bin/env -i -C ${path} HOME=${path} TERM=dumb PATH=${path}:/usr/bin:/bin ${shell}`,
        driver: 'linux',
        secrets: { password: secret('of-ada'), su: secret('of-root') },
      })
    })
    afterEach(async () => {
      await host.close()
      folder.remove()
    })

    it('each secret is typed only at the program that is expected to ask for it', async () => {
      for (const [command, ...expected] of [
        ['other', 'other '],
        ['su -c true', 'su of-root'],
        ['other; su -c true && other', 'other ', 'su of-root', 'other '],
        ['cd; LANG=C su -c true; other', 'su of-root', 'other '],
        ['if other\nthen su -c true\nfi', 'other ', 'su of-root'],
        ['f() { other; }; f; su -c true', 'other ', 'su of-root'],
        ['echo su; other # su', 'other '],
        ['deploy', 'sudo of-ada'],
        ['sudo-rs', 'sudo-rs of-ada'],
      ]) {
        const file = join(folder.path, 'answers')
        writeFileSync(file, '')
        equal((await host(command ?? '')).includes('_czmq'), false)
        deepEqual(readFileSync(file, 'utf8').split('\n').slice(0, -1), expected, command)
      }
    })

    it('a job with nohup survives a session that is closed at once', async () => {
      const ended = `${folder.path}/ended`
      execFileSync('mkfifo', [ended])
      await host(`nohup sh -c 'echo alive >ended' >/dev/null 2>&1 &`)
      await host.close()
      equal(execFileSync('cat', [ended], { encoding: 'utf8', timeout: 10_000 }), 'alive\n')
    })

    it('the usual commands start a new shell, which has statuses', async () => {
      for (const command of [
        'su - postgres',
        'sudo su - postgres',
        'sudo -iu app',
        'sudo -uapp -i',
        'sudo -uroot bash',
        'cd /; su',
        '/bin/dash',
      ]) {
        await host('level=outer')
        await host(command)
        const { text, status } = await host.run('echo "in!side$level"; (exit 3)')
        deepEqual([text, status], ['in!side', 3], command)
        await host.run('exit')
        equal(await host('echo $level'), 'outer')
      }
    })

    it('a program under sudo is awaited to its end, unless the call has newPrompt', async () => {
      for (const command of ['sudo -uroot slow -s', 'sudo -i slow', 'sudo -iu postgres psql -c vacuum']) {
        const { text, status } = await host.run(command)
        deepEqual([text, status], ['Stopping... stopped', 4], command)
      }
      await host('sudo -i -u postgres psql -d shop', { newPrompt: true })
      equal(await host('select 1;'), '1 row')
    })
  })

describeNeeding(['bash', 'script'], 'a shell that reports no status', () => {
  const folder = freshFolder()
  const menu = `#!/bin/sh\nwhile printf 'web1$ '; read -r line && [ "$line" != exit ]; do [ "$line" ] && echo no; done\n`
  const refusal = { name: 'InvalidDriver', message: /no exit status.* common.* newPrompt/, delivered: false }

  it('gets no command at the login, except with the driver common, or in a replay', async () => {
    const [program, transcript] = [join(folder(), 'menu'), join(folder(), 'transcript')]
    writeFileSync(program, menu)
    const url = `local:///usr/bin/env bash ${program}`
    await using host = device({ url, driver: 'linux' })
    await rejects(host.run('false'), refusal)

    await using plain = device(url)
    plain.record(transcript)
    equal(await plain('false'), 'no')
    await plain.close()

    await using replayed = device({ url: `replay://${transcript}`, driver: 'linux' })
    equal(await replayed('false'), 'no')
  })

  it('gets only exit after su, unless su has newPrompt', () =>
    withShell('bash', { su: menu }, async ({ host, read }) => {
      await host('su - menu')
      await rejects(host('backup'), refusal)
      await host('exit')
      await rejects(host('su - menu\nbackup'), { ...refusal, delivered: true })
      await host('exit')
      doesNotMatch(read('transcript'), /> backup/)

      await host('su - menu', { newPrompt: true })
      equal(await host('backup'), 'no')
      await host('exit')
      await host('su - menu')
      await rejects(host('backup'), refusal)
    }))
})
