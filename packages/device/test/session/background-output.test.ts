// Output that arrives around a shell's prompt or echo. The shell is scripted, to control the order of the
// bytes.

import { deepEqual, equal, match } from 'node:assert/strict'
import { findMark } from '../../src/session/shell-prompt.ts'
import { type Script, withScript } from '../bed/scripted.ts'
import { captureWarnings } from '../bed/warnings.ts'

/**
 * Returns a scripted shell that replies to each line with its entry in `outputs`. `ECHO` and `PROMPT` in an
 * entry stand for the line's echo and the prompt.
 */
function createShell(outputs: Readonly<Record<string, string>>): Script {
  return {
    prompt: 'ada@web1:~$ ',
    echo() {},
    reply(line, console) {
      const mark = findMark(line)
      if (mark !== null) console.prompt = `_${mark}:0:1000> `
      const output = outputs[line] ?? 'ECHO\nPROMPT'
      console.write(output.replace('PROMPT', console.prompt).replace('ECHO', () => line))
      if (line === 'exit') console.end()
      return null
    },
  }
}

/** Starts a background job, runs the commands, and resolves to their outputs and the warnings. */
async function run(outputs: Readonly<Record<string, string>>, ...commands: string[]) {
  const texts: string[] = []
  const warnings = await captureWarnings(() =>
    withScript(createShell(outputs), { driver: 'linux' }, async ({ host }) => {
      await host('job &')
      for (const command of commands) texts.push(await host(command))
    }),
  )
  return { texts, warnings }
}

describe('the output of a background job', () => {
  for (const [after, text] of [
    ['late', 'early\nlate'],
    ['late\nlater\n', 'early\nlate\nlater'],
    ['\r100%\n', 'early\n100%'],
    ['\n', 'early\n'],
  ])
    it(`is kept if it follows the prompt: ${JSON.stringify(after)}`, async () => {
      const outputs = { first: `ECHO\nearly\nPROMPT${after}`, second: 'ECHO\nnext\nPROMPT' }
      deepEqual(await run(outputs, 'first', 'second'), { texts: [text, 'next'], warnings: [] })
    })

  it("does not include tcsh's message after its last prompt", async () => {
    deepEqual((await run({ 'echo a; exit': 'ECHO\na\nPROMPTexit' }, 'echo a; exit')).texts, ['a'])
  })

  it('is whole and causes no warning, wherever the echo is inserted', async () => {
    const text = 'one\n\nkey:\n$ two'
    const lines = Array.from({ length: text.length + 1 }, (_, at) => `wait ${at}`)
    const outputs = Object.fromEntries(
      lines.map((line, at) => [line, `${text.slice(0, at)}ECHO\n${text.slice(at)}PROMPT`]),
    )
    const commands = lines.map((line) => `job &\n\n${line}\n`)
    deepEqual(await run(outputs, ...commands), { texts: lines.map(() => text), warnings: [] })
  })

  it('causes the warning also in a line that ends the shell', async () => {
    equal((await run({ exit: 'exline\nit\n' }, 'job &\nexit')).warnings.length, 1)
  })

  for (const [name, line = ''] of [
    ['is typed in pieces', `: ${'x'.repeat(1100)}`],
    ['has a bare CR', 'true\rtrue'],
    ['starts another shell', 'bash'],
  ])
    it(`causes the warning for a line that ${name}, but only in the command of the job`, async () => {
      const outputs = { bash: 'ECHO\nada@web1:~$ ', '': '\nada@web1:~$ ' }
      equal((await run(outputs, line)).warnings.length, 0)
      equal((await run(outputs, `job &\n${line}`)).warnings.length, 1)
    })

  it('belongs to no reply if it precedes the echo of a later command', async () => {
    deepEqual(await run({ date: '.\n..ECHO\nMonday\nPROMPT' }, 'date'), { texts: ['Monday'], warnings: [] })
  })

  for (const [command = '', output = ''] of [
    ['job &\nwait', 'waline\nit\nPROMPT'],
    ['job &\nwait', 'line: wait\nECHO\nPROMPT'],
    ['wait', 'waline\nxit\nPROMPT'],
  ])
    it(`causes one warning if the echo cannot be told from it: ${JSON.stringify(output)}`, async () => {
      const { texts, warnings } = await run({ wait: output }, command, command)
      match(texts[0] ?? '', /line/)
      equal(warnings.length, 1)
      match(warnings[0] ?? '', /A background job may have printed/)
    })
})
