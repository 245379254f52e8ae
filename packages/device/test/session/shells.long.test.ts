import { deepEqual, equal } from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { device } from '../../src/index.ts'
import { testFolder } from '../bed/folder.ts'
import { describeNeeding } from '../bed/programs.ts'

const FISH = '.config/fish/config.fish'
/** Shells with a startup file. */
const shells: readonly [shell: string, title: string, file: string, text: string][] = [
  ['zsh', 'its usual prompt', '.zshrc', "PROMPT='%m%% '"],
  ['zsh', "root's prompt", '.zshrc', "PROMPT='%m# '"],
  ['zsh', 'a theme', '.zshrc', "setopt prompt_subst; precmd() { PROMPT=$'%~\\n%(?.+.-) > ' RPROMPT=%T }"],
  ['zsh', 'prompt_sp turned off', '.zshrc', "unsetopt prompt_sp; PROMPT='%m%% '"],
  ['tcsh', 'its usual prompt', '.tcshrc', "set prompt='%m:%~> '"],
  ['fish', 'its usual prompt', FISH, ''],
  ['fish', 'a theme', FISH, "function fish_prompt; echo 'go > '; end"],
  ['bash', 'a Unicode arrow in the prompt', '.bashrc', "PS1='\\W ❯ '"],
]
const commands: readonly [command: string, text: string, status: number][] = [
  ['echo one; echo two', 'one\ntwo', 0],
  ['printf abc', 'abc', 0],
  ["printf 'a\\n\\n'", 'a\n', 0],
  ["sh -c 'exit 3'", '', 3],
  ['cd /usr', '', 0],
  ['pwd', '/usr', 0],
  [`echo ${'long '.repeat(150)}end`, `${'long '.repeat(150)}end`, 0],
]

for (const [shell, title, file, text] of shells)
  describeNeeding([shell, 'script'], `${shell} with ${title}`, () => {
    it('reports outputs and exit statuses without a driver, also in a replay', async () => {
      const { path, remove } = testFolder()
      // Without this folder, fish reads all manual pages in the background
      mkdirSync(join(path, '.local/share/fish/generated_completions'), { recursive: true })
      mkdirSync(dirname(join(path, file)), { recursive: true })
      writeFileSync(join(path, file), `${text}\n`)
      const host = device(
        `local:///usr/bin/env -i -C ${path} HOME=${path} TERM=dumb LANG=C.UTF-8 PATH=/usr/bin:/bin ${shell}`,
      )
      const replayed = device(`replay://${path}/transcript`)
      try {
        host.record(`${path}/transcript`)
        for (const each of [host, replayed]) {
          for (const [command, ...expected] of commands) {
            const reply = await each.run(command)
            deepEqual([reply.text, reply.status], expected, command)
          }
          equal((await each.run(shell === 'fish' ? 'echo $?' : 'echo "open')).ok, false)
          equal(await each('echo last'), 'last')
        }
      } finally {
        await Promise.all([host.close(), replayed.close()])
        remove()
      }
    })
  })
