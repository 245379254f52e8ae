// Typical jobs of an administrator. `exec()` must give the same results as `ssh host command`.

import { LOGIN_SHELLS, PASSWORD } from '../bed/linux-host.ts'

export interface Job {
  readonly name: string
  readonly commands: readonly string[]
  readonly user?: string
  readonly cwd?: string
  readonly env?: Readonly<Record<string, string>>
  readonly stdin?: string | Buffer
  readonly sudo?: true | string
  /** `before` is a command that prepares the home folder. `after` prints what the job has left there. */
  readonly before?: string
  readonly after?: string
}

export const jobs: Job[] = []

function add(name: string, commands: string | string[], more: Partial<Job> = {}): void {
  jobs.push({ name, commands: [commands].flat(), ...more })
}

const lines = (count: number, make: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => `${make(index)}\n`).join('')
const BYTES = Buffer.from(Array.from({ length: 256 }, (_, index) => index))
const ODD = `it's "$HOME" a!b \\\\ \`id\` ü\nsecond line`

for (const command of [
  'uname -sr',
  '. /etc/os-release; echo "$ID $VERSION_ID"',
  'id',
  'dpkg-query -W libc6',
  'du -sb app',
  'ls app',
  'ls /nowhere',
  'find app -type f | sort',
  'grep -c nobody-here /etc/passwd',
  'sha256sum app/*',
  'tar cf - app | tar tf - | sort',
  'cat app/dos.ini',
  'seq 200000',
  'find app -type f -print0 | sort -z',
  'echo "Deployed!now"',
  'yes | head -2',
  'wc -l',
  'exit 255',
  'frobnicate',
])
  add(command, command)
add(
  'JSON and a warning',
  `python3 -uc 'import sys; print("deprecated", file=sys.stderr); print({"ok": 1}, end="")'`,
)
add('much error output', 'seq 100000 >&2; echo done')
add('edit a file', "sed -i 's/^port=.*/port=81/' app/app.conf", { after: 'cat app/app.conf' })
add('rm with an alias', 'rm app/app.conf', { before: `echo "alias rm='rm -i'" >>.bashrc`, after: 'ls app' })
add('the history stays', 'echo token=abc', { before: 'echo mine >.bash_history', after: 'cat .bash_history' })

add(
  'a release with a symlink',
  'set -eu\nmkdir -p releases/7\ncp -a app/. releases/7\nln -sfn releases/7 current\nreadlink current',
  { after: 'ls current/' },
)
add('a guard with exit 0', 'if [ -d app ]; then\n  echo installed\n  exit 0\nfi\ntouch ran', { after: 'ls' })
add('an optional step', 'test -f old.pid && rm old.pid\necho started')
add(
  'a status on the next line',
  'grep -q debug app/app.conf\nif [ $? -ne 0 ]; then echo debug=1 >>app/app.conf; fi',
  { after: 'cat app/app.conf' },
)
add('strict mode fails', 'set -euo pipefail\necho a\nfalse | cat\necho never')
add('a trap cleans up', "mkdir work\ntrap 'rmdir work; echo cleaned' EXIT\necho working", { after: 'ls' })
add('all output to a log', 'exec >log 2>&1\necho a\necho b >&2', { after: 'cat log' })
add('all output through tee', 'exec > >(sleep 0.2; tee log)\necho a')
add('a lock', ['exec 9>lock\nflock -n 9 && echo locked', 'flock -n lock echo free'])
add('a Makefile', "cat >Makefile <<'EOF'\nall:\n\t@echo '$(CC)!'\nEOF", { after: 'od -c Makefile' })
add(
  'a here-document of 2,000 lines',
  `cat >hosts <<'EOF'\n${lines(2000, (i) => `10.0.${i >> 8}.${i & 255} host${i}.example.org`)}EOF`,
  { after: 'cksum hosts' },
)
add(
  'Python in a here-document',
  "python3 - <<'EOF'\nfor i in range(3):\n    print(i)\n\nraise SystemExit(4)\nEOF",
)
// biome-ignore lint/suspicious/noTemplateCurlyInString: the shell expands this
add('arrays and functions', 'a=(x "y z")\nf() { echo "<$1>"; }\nfor each in "${a[@]}"; do f "$each"; done')
add('parallel steps', '(sleep 0.2; exit 3) &\none=$!\nsleep 0.1 &\nwait $one; echo $?\nwait')

add('stdin: a file', 'cat >motd', { stdin: 'grüße\n~.\nno final break', after: 'od -c motd' })
add('stdin: all bytes', 'cksum', { stdin: BYTES })
add('stdin: a script', 'bash -s -- one', { stdin: 'echo "$1"\nexit 5\n' })
add('stdin: 5 MB in both directions', 'cat', { stdin: lines(250_000, (i) => `INSERT INTO t ${i}`) })
add('stdin: not read to its end', 'head -1', { stdin: lines(500_000, (i) => `row ${i}`) })
add('cwd', 'pwd\ncat app.conf', { cwd: 'app' })
add('cwd: quotes', 'pwd', { cwd: "it's $here", before: String.raw`mkdir it\'s\ \$here` })
add('env', 'printenv NODE_ENV; echo "[$EMPTY]"; printenv ODD', {
  env: { NODE_ENV: 'production', EMPTY: '', ODD },
})

add('sudo: all of the command', 'id -un && id -un >owned; exit 3', { sudo: true, after: 'stat -c %U owned' })
add('sudo: another user', 'id -un; pwd; printenv ODD', { sudo: 'postgres', cwd: '/etc', env: { ODD } })
add('sudo: a folder that only root can enter', 'pwd', { sudo: true, cwd: '../root' })
add('sudo: stdin', 'cat >conf', { sudo: true, stdin: 'a=1\nb=2\n', after: 'cat conf' })
add('sudo: stdin with NOPASSWD', 'cat >conf', {
  sudo: true,
  user: 'nopasswd',
  stdin: 'a=1\n',
  after: 'cat conf',
})
add('sudo: twice', ['cat', 'cat'], { sudo: true, stdin: 'a\n' })
add('sudo: output like its question', "printf '[sudo] password for ada: ' >&2; sleep 0.3; cat", {
  sudo: true,
  stdin: 'a\n',
})
add('sudo: -S by hand', `echo ${PASSWORD} | sudo -S id -un`)

add('fish: its own syntax', 'for i in (seq 2)\n  echo $i\nend', { user: 'fish' })
add('tcsh: its own syntax', 'setenv A grüße; echo $A', { user: 'tcsh' })
for (const shell of LOGIN_SHELLS) {
  const more = { user: shell, cwd: 'app', env: { ODD }, stdin: 'in\n' }
  add(`${shell}: cwd, env and stdin`, '/usr/bin/printenv ODD; cat app.conf -', more)
  add(`${shell}: sudo`, 'id -un; /usr/bin/printenv ODD; cat app.conf -', { ...more, sudo: true })
}
