// Scripts replace su and sudo, because the real programs need user accounts.

import { deepEqual, equal, rejects } from 'node:assert/strict'
import { device, secret } from '../../src/index.ts'
import { withShell } from '../bed/local-shell.ts'
import { describeNeeding } from '../bed/programs.ts'
import { itConcurrently } from '../bed/scripted.ts'

/**
 * A replacement for sudo. Like the real `sudo -S`, it prints its question even if it reads the password from
 * a pipe, and then pauses as if it were checking the password.
 */
const SUDO = `#!/bin/bash
question=\${ASK-'[sudo] password for ada: '}
while [[ $1 = -* ]]; do [[ $1 = *S || $1 = --stdin ]] && stdin=1; shift; done
for _ in 1 2 3; do
  if [[ $stdin && ! -t 0 ]]; then printf %s "$question" >&2; read -r word; sleep 0.2
  else read -rsp "$question" word </dev/tty || exit; echo >&2; fi
  echo "$word" >>~/attempts
  [[ $word = of-ada || $word = given ]] && exec "$@"
  echo "\${SORRY-Sorry, try again.}" >&2
done
exit 1\n`
const FILES = {
  sudo: SUDO,
  su: `#!/bin/bash\nread -rsp "\${ASK-Password: }" word </dev/tty; echo >&2; echo "$word" >>~/attempts\n`,
  deploy: '#!/bin/sh\nsudo true\n',
  wrapper: '#!/bin/sh\nsu -c true\n',
  console: `#!/bin/bash\nwhile read -rp "\${1-SQL> }" line; do [ -z "$line" ] || echo "got $line"; done\n`,
  word: 'given\n',
  attempts: '',
}
/** Commands, and the passwords that su and sudo must get. */
const PASSWORDS: Readonly<Record<string, string>> = {
  'echo given | sudo -S true': 'given',
  'echo given |\n sudo -kS true': 'given',
  'SUDO=sudo; echo given | $SUDO -S true': 'given',
  'sudo --stdin true <word': 'given',
  'sudo -S true <<END\ngiven\nEND': 'given',
  'echo given | (cd /; sudo -S true)': 'given',
  '{ sudo -S true; } <word': 'given',
  "sh -c 'echo given | sudo -S true'": 'given',
  'echo given | flock word sudo -S true': 'given',
  'root() { echo given | sudo -S "$@"; }\nroot true': 'given',
  'S="sudo -S"\necho given | $S true\n$S true': 'given of-ada',
  'S="sudo -S"; true && S=sudo; echo a | $S cat': 'of-ada',
  'root() { sudo -S "$@"; }; echo given | root true': 'given',
  'root() { sudo -S "$@" </dev/tty; }; echo a | root true': 'of-ada',
  'alias sudo="echo given | sudo -S"\nsudo true\nunalias sudo\nsudo true': 'given of-ada',
  'deploy; echo given | sudo -S true': 'of-ada given',
  'echo given | sudo -S true && sudo true': 'given of-ada',
  'sudo -S true | cat': 'of-ada',
  'echo a | sudo sort -S 1M': 'of-ada',
  "ASK='[sudo: authenticate] Mot de passe : ' sudo true": 'of-ada',
  "ASK='[sudo: authenticate] 密码：' sudo true": 'of-ada',
  "cd; sh -c 'echo a; su -c true'": 'of-root',
  'flock word su -c true': 'of-root',
  'name=`su -c true`': 'of-root',
}
const TIMEOUT = { timeout: 4000 }

describeNeeding(['bash', 'flock', 'script'], 'su and sudo get their password, and the shell gets none:', () =>
  itConcurrently(
    Object.fromEntries(Object.keys(PASSWORDS).map((each) => [JSON.stringify(each), each])),
    (command) =>
      withShell('bash', FILES, async ({ host, home, read }) => {
        const text = await host(command)
        const attempts = read('attempts').trim().split('\n')
        equal(attempts.join(' '), PASSWORDS[command])
        equal(
          read('transcript').split(/> <(?:password|su)>/).length - 1,
          attempts.filter((each) => each !== 'given').length,
        )
        equal(text.includes('_czmq'), false)
        await using replayed = device(`replay://${home}/transcript`)
        equal(await replayed(command), text)
      }),
  ),
)

describeNeeding(
  ['bash', 'fish', 'tcsh', 'script'],
  'the password is typed although sudo -S reads a pipe,',
  () => {
    const line = 'echo given | sudo -S true'
    const files = {
      ...FILES,
      // Asks, and then waits for the input that the shell would get after the real sudo
      sudo: `#!/bin/sh\n[ "$1" = -S ] || exit 0\nprintf '[sudo] password for ada: '; head -n 1 </dev/tty >~/typed\n`,
      job: `#!/bin/sh\n${line}\n`,
      '.bashrc': `root() { ${line}; }\n`,
    }
    itConcurrently<readonly [string, string]>(
      {
        'in a script file': ['bash', 'job'],
        'in a startup file': ['bash', 'root'],
        'in a here-document': ['bash', `sh <<END\n${line}\nEND`],
        'beside another sudo in fish': ['fish', `sudo true; ${line}`],
        'beside another sudo in tcsh': ['tcsh', `sudo true; ${line}`],
        'under a name, beside another sudo': ['bash', 'S="sudo -S"\nsudo true; echo given | $S true'],
      },
      ([shell, command]) =>
        withShell(shell, files, async ({ host, read }) => {
          await host(command)
          equal(read('typed'), 'of-ada\n')
        }),
    )
  },
)

describeNeeding(['bash', 'script'], 'an answer for sudo', () => {
  for (const command of ['sudo true; sudo true', "SORRY='Das hat nicht funktioniert.' sudo true"])
    it(`is not repeated after a refusal: ${command}`, () =>
      withShell('bash', FILES, async ({ host, read }) => {
        await rejects(host(command, { answers: [[/password/, secret('other')]] }), {
          name: 'AuthenticationFailed',
        })
        equal(read('attempts'), 'other\n')
      }))

  it('is repeated for another sudo', () =>
    withShell('bash', FILES, async ({ host, read }) => {
      await host('sudo echo a; sudo echo b\nfor i in 1 2; do sudo echo $i; done', {
        answers: [[/password/, 'given']],
      })
      equal(read('attempts'), 'given\n'.repeat(4))
    }))
})

describeNeeding(['bash', 'script'], 'a command times out, and nothing is typed,', () =>
  itConcurrently<readonly [string, RegExp]>(
    {
      'at an su that it does not name': ['wrapper', /No secret was typed.*answers/],
      "at sudo's question for a second factor": [
        "ASK='[sudo: authenticate] Verification code: ' sudo true",
        /ms$/,
      ],
      "at sudo's question in another wording": ["ASK='Secret: ' sudo true", /ms$/],
      'at a translated question of su': ["ASK='Passwort: ' su -c true", /4000 ms/],
      "at a script's question": ["bash console 'Name [shop] '", /ms$/],
    },
    ([command, message]) =>
      withShell('bash', FILES, async ({ host, read }) => {
        await rejects(host(command, TIMEOUT), { name: 'Timeout', message })
        equal(
          read('transcript')
            .match(/(?<=^\S+ >).*/gm)
            ?.at(-1),
          ` ${command}`,
        )
      }),
  ),
)

describeNeeding(
  ['bash', 'script'],
  'an unknown prompt is accepted only with newPrompt, which the Timeout names:',
  () =>
    itConcurrently({ 'sudo -i PROGRAM': 'sudo -i console', 'bash SCRIPT': 'bash console' }, (command) =>
      withShell('bash', FILES, async ({ host }) => {
        await rejects(host(command, TIMEOUT), { name: 'Timeout', message: /set newPrompt: true/ })
        deepEqual([await host(command, { newPrompt: true }), await host('select')], ['', 'got select'])
      }),
    ),
)
