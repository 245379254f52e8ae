import { deepEqual, equal } from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { device } from '../../src/index.ts'
import { testFolder } from '../bed/folder.ts'
import { describeNeeding } from '../bed/programs.ts'

const ODD = `-it's "$HOME" a!b \\ * {a,b} \`id\`  ü\nsecond line\n`
const POSIX =
  'export A=file EMPTY=file OWN=own PATH=/file:$PATH; unset B; cd /; greet() { echo hello; }; cd() { echo no; }; set -u'
const STARTUP_FILES = {
  bash: ['bash-env', POSIX],
  zsh: ['.zshenv', `${POSIX}; chpwd() { echo no; }; readonly A`],
  fish: [
    'fish/config.fish',
    'set -x A file; set -x EMPTY file; set -x OWN own; set -p PATH /file; set -e B; cd /; function greet; echo hello; end',
  ],
  tcsh: [
    '.tcshrc',
    'setenv A file; setenv EMPTY file; setenv OWN own; set path = (/file $path); unsetenv B; cd /; alias greet echo hello; alias cd echo no',
  ],
}

for (const [shell, [file, text]] of Object.entries(STARTUP_FILES))
  describeNeeding(['setsid', shell], `exec() with a startup file of ${shell}`, () => {
    const host = device('local:///bin/sh', { connectTimeout: 60_000 })
    const { path, remove } = testFolder()
    const home = { HOME: path, ZDOTDIR: path, XDG_CONFIG_HOME: path, BASH_ENV: `${path}/bash-env` }
    const cwd = `${path}/${ODD}`
    before(() => {
      for (const each of [cwd, `${path}/fish`]) mkdirSync(each)
      writeFileSync(`${path}/${file}`, `${text}\n`)
    })
    after(remove)

    it("applies cwd and env after the file, and keeps the file's functions", async () => {
      const env = { ...home, A: ODD, B: '~', EMPTY: '', PATH: '/usr/bin:/bin' }
      const command = 'greet; /bin/pwd; env | grep ^_czmq; env printenv A B EMPTY PATH OWN'
      const { stdout, stderr } = await host.exec(command, { shell, cwd, env })
      deepEqual([stdout, stderr], [`hello\n${cwd}\n${ODD}\n~\n\n/usr/bin:/bin\nown\n`, ''])
    })

    it('accepts names that are special in a shell', async () => {
      const names = 'UID GID USERNAME PPID PWD SHLVL _ path status version options'.split(' ')
      const env = { ...home, ...Object.fromEntries(names.map((name) => [name, '7'])) }
      const { text, stderr } = await host.exec('# comment\nid -u', { shell, cwd, env })
      deepEqual([text, stderr], [String(process.getuid?.()), ''])
    })

    it('runs the command if the last line of the file fails', async () => {
      for (const start of ['', 'cd /; ']) {
        writeFileSync(`${path}/${file}`, `${start}false\n`)
        equal((await host.exec('echo ran', { shell, cwd, env: home })).text, 'ran')
      }
    })

    it('runs nothing if it cannot return to cwd', async () => {
      mkdirSync(`${path}/removed`)
      writeFileSync(`${path}/${file}`, `cd /; rmdir ${path}/removed\n`)
      const options = { shell, cwd: `${path}/removed`, env: home, onError: 'continue' } as const
      const { stdout, ok } = await host.exec('echo ran\necho ran', options)
      equal(stdout, '')
      equal(ok, false)
    })
  })
