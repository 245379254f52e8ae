import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { type Device, device } from '../../src/index.ts'
import { withShell } from '../bed/local-shell.ts'
import { describeNeeding } from '../bed/programs.ts'

/**
 * BSD_SH names a real shell. Without it, bash imitates FreeBSD's sh: it does not expand its prompt, and its
 * `command eval` resets `$?`.
 */
const REAL_SHELL = process.env.BSD_SH
const FILES = {
  sh: `#!/bin/sh\n${REAL_SHELL ? `PS1='$ ' exec ${REAL_SHELL}` : 'exec bash --rcfile ~/start'}\n`,
  start: `shopt -u promptvars; enable -n shopt; command() { :; builtin command "$@"; }; PS1='$ '\n`,
  activate: 'PS1="(venv) $PS1"; VENV=on\n',
  client: `#!/bin/sh\nwhile printf 'db> '; read -r line && [ "$line" != quit ]; do :; done\n`,
}

const REPLIES: readonly (readonly [command: string, text: string, status: number])[] = [
  ['echo one; echo two', 'one\ntwo', 0],
  ['printf abc', 'abc', 0],
  ["/bin/sh -c 'exit 3'", '', 3],
  ['echo $?', '3', 0],
  ['test -f missing', '', 1],
  ["cat <<'END'\na\t$b\nEND", 'a\t$b', 0],
  ['. ./activate', '', 0],
  ['echo $VENV', 'on', 0],
  ['cd /usr', '', 0],
  ['pwd', '/usr', 0],
  [`echo ${'long '.repeat(1000)}end`, `${'long '.repeat(1000)}end`, 0],
]

async function checkReplies(host: Device): Promise<void> {
  for (const [command, ...expected] of REPLIES) {
    const { text, status } = await host.run(command)
    deepEqual([text, status], expected, command.slice(0, 40))
  }
}

describeNeeding(['bash', 'script'], "BSD's sh", () => {
  it('reports outputs and exit statuses, also in a replay', () =>
    withShell('sh', FILES, async ({ host, home }) => {
      await checkReplies(host)
      await host.close()
      await using replayed = device({ url: `replay://${home}/transcript`, driver: 'linux' })
      await checkReplies(replayed)
    }))

  it('reports them as an inner shell', () =>
    withShell('bash', FILES, async ({ host }) => {
      await host('sh')
      await checkReplies(host)
      await host('exit')
      equal(await host('echo "[$VENV]"'), '[]')
    }))

  it('reports them after a program with its own prompt, and after an inner shell', () =>
    withShell('sh', FILES, async ({ host }) => {
      await host('client', { newPrompt: true })
      await host.run('quit')
      equal((await host.run('false')).status, 1)
      await host('bash --norc')
      equal((await host.run('false')).status, 1)
      await host.run('exit')
      await checkReplies(host)
    }))
})

describeNeeding(['tcsh', 'script'], "pfSense's shell", () => {
  const folder = freshFolder()

  it('is recognised by its prompt, so that autodetect finds the driver and failures are reported', async () => {
    const home = folder()
    const cat = `#!/bin/sh\ncase $1 in /etc/platform) echo pfSense;; /cf/*) printf '<pfsense>\\n</pfsense>\\n';; *) exit 1;; esac\n`
    writeFileSync(join(home, 'cat'), cat, { mode: 0o755 })
    writeFileSync(join(home, '.tcshrc'), 'set prompt="[2.7.2-RELEASE][admin@fw1.home.arpa]%/: "\n')
    // A script hides the shell's name, as ssh does
    writeFileSync(join(home, 'login'), '#!/bin/sh\nexec tcsh\n', { mode: 0o755 })

    const url = `local:///usr/bin/env -i HOME=${home} TERM=dumb PATH=${home}:/usr/bin:/bin login`
    await using host = device({ url, driver: 'autodetect' })
    match(await host.backup(), /<\/pfsense>$/)
    await rejects(host('test -f missing'), { name: 'CommandFailed' })
  })
})
