import { equal } from 'node:assert/strict'
import { withShell } from '../bed/local-shell.ts'
import { describeNeeding } from '../bed/programs.ts'

/** Returns a script that asks a question, and records what is typed within `seconds`. */
const asking = (question: string, seconds: number): string =>
  `#!/bin/bash\nread -rst ${seconds} -p '${question}' word </dev/tty; echo; echo "\${0##*/}=$word" >>~/typed\n`
const FILES = {
  su: asking('Password: ', 60),
  other: asking('Password: ', 0.3),
  sudo: asking('[sudo] password for ada: ', 0.3),
}

describeNeeding(['bash', 'script'], 'a password question in a shell', () => {
  it('is answered for su, but not for another program, or for a sudo that reads a pipe', () =>
    withShell('bash', FILES, async ({ host, read }) => {
      for (const command of ['other', 'other; su -c true', 'echo given | sudo -S true']) await host(command)
      equal(read('typed'), 'other=\nother=\nsu=of-root\nsudo=\n')
    }))
})
