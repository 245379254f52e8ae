import { deepEqual, equal, rejects } from 'node:assert/strict'
import { isLikelyPrompt } from '../../src/session/prompt.ts'
import { withShell } from '../bed/local-shell.ts'
import { describeNeeding } from '../bed/programs.ts'
import { itConcurrently } from '../bed/scripted.ts'

const FILES = {
  ask: 'for each; do printf "$each"; read answer || exit; echo answered >>answers; done',
  answers: '',
}

describe('the last line at a timeout', () => {
  const isPrompt = (text: string) => {
    const before = text.split('\n')
    return isLikelyPrompt({ line: before.pop() ?? '', before })
  }

  it("may be a console's prompt", () => {
    const prompts = [
      ...[
        'shop=> ',
        'shop=# ',
        'SQL> ',
        'MariaDB [(none)]> ',
        'irb(main):001:0> ',
        '[1] pry(main)> ',
        '(gdb) ',
      ],
      ...['>>> ', '$ ', '/ # ', '[ada@web1 shop]$ ', 'web1 shop % ', 'PS /home/ada> ', '127.0.0.1:6379> '],
      ...['rs0 [direct: primary] test> ', 'Type "help" for help.\n\nshop=> ', 'php > '],
      ...['I have no name!@3f2a:/$ ', 'Entering the container:\n[root@3f2a /]# ', 'Connecting:\nshop=# '],
      ...['[standalone@localhost:9990 /] ', '[zk: localhost:2181(CONNECTED) 0] '],
    ]
    deepEqual(prompts.filter(isPrompt), prompts)
  })

  it("is not a prompt if it reads like a script's question", () => {
    const questions = [
      ...[
        '>',
        '> ',
        '>> ',
        '==> ',
        '1-3> ',
        'Choice> ',
        'Your choice > ',
        'Größe der Platte> ',
        'Disk [1-3]> ',
      ],
      ...[
        'Overwrite [Y/n] > ',
        '[no] >>> ',
        '[/opt/shop] ',
        'Port (default 80)> ',
        'Enter item # ',
        'Port: > ',
      ],
      ...['Please, press ENTER to continue\n>>> ', '1) Replace\n2) Cancel\nsetup> ', 'Replace it?\nsetup> '],
      ...['<Press Enter>', '(hit return)', 'Delete /var/shop > ', '[ada@web1] ', '[localhost:80] '],
    ]
    deepEqual(questions.filter(isPrompt), [])
  })
})

describeNeeding(
  ['bash', 'script'],
  'a script that waits for input ends in Timeout, and gets no answer,',
  () =>
    itConcurrently<readonly [questions: string, message: RegExp]>(
      {
        'at a menu': ["'1) Replace\\n2) Cancel\\nsetup> '", /ms$/],
        'at a sentence': ["'Name of the new site> '", /ms$/],
        'at a line like a prompt, for which the error names newPrompt': ["'site> '", /set newPrompt: true/],
      },
      ([questions, message]) =>
        withShell('bash', FILES, async ({ host, read }) => {
          await rejects(host(`sh ask ${questions}`, { timeout: 4000 }), { name: 'Timeout', message })
          equal(await host('echo next'), 'next')
          equal(read('answers'), '')
        }),
    ),
)
