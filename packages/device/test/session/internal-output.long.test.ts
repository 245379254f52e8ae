import { deepEqual, doesNotMatch, equal, match } from 'node:assert/strict'
import { type Device, device, secret } from '../../src/index.ts'
import { InternalOutput } from '../../src/session/internal-output.ts'
import { withShell } from '../bed/local-shell.ts'
import { describeNeeding } from '../bed/programs.ts'

const FILES = { 'a.log': '', settings: 'echo sourced\n' }
const INTERNAL = /_czmq|pipe:|QUOTING_STYLE|<mark>|\(exit|PAGER/

/** Resolves to what a listener sees during the commands. */
async function listen(host: Device, commands: readonly string[]): Promise<string> {
  let shown = ''
  const stop = host.on('output', (text) => {
    shown += text
  })
  for (const each of commands) await host.run(each)
  stop()
  return shown.replaceAll('\r', '')
}

describeNeeding(['bash', 'dash', 'zsh', 'fish', 'tcsh', 'busybox', 'script'], 'internal commands', () => {
  for (const shell of ['bash', 'dash', 'zsh'])
    it(`write nothing to the file after exec >report in ${shell}`, () =>
      withShell(shell, FILES, async ({ host, read }) => {
        for (const each of ['exec >report', 'ls *.log', 'test -d a && cd a', '. ./settings'])
          await host.run(each)
        equal(read('report'), 'a.log\nsourced\n')
      }))

  it('write nothing to a log that also gets stderr', () =>
    withShell('bash', FILES, async ({ host, read }) => {
      await host('exec > >(tee report) 2>&1\nls *.log\necho end')
      match(read('report'), /a\.log/)
      doesNotMatch(read('report'), INTERNAL)
    }))

  it('preserve PIPESTATUS if stdin is read-only', () =>
    withShell('bash', FILES, async ({ host }) =>
      equal(await host(`exec </dev/tty\nfalse | true\necho \${PIPESTATUS[*]}; ls *.log`), '1 0\na.log'),
    ))

  it('hide nothing from a listener that is added during a command', async () => {
    await using host = device('local:///bin/bash --norc')
    let shown = ''
    const send = () => {
      host.on('output', (text) => {
        shown += text
      })
      return '6'
    }
    host.rules.set('number', { when: /^Number: $/, send })
    await host('. /dev/null; read -p "Number: " n; echo $((n * 7))')
    match(shown, /^42\r$/m)
  })

  it("hide no output if a secret occurs in the prompt's random mark", async () => {
    const secrets = Object.fromEntries([...'0123456789abcdef'].map((each) => [`pin${each}`, secret(each)]))
    await using host = device({ url: 'local:///bin/bash --norc', secrets })
    match(await listen(host, ['. /dev/null; printf out%s put']), /output/)
  })

  it("leave only the user's commands and their output to a listener", () =>
    withShell('bash', FILES, async ({ host }) =>
      equal(
        await listen(host, ['false | true', 'ls *.log', '. ./settings of-ada']),
        'false | true\n$ ls *.log\na.log\n$ . ./settings <password>\nsourced\n$ ',
      ),
    ))

  for (const shell of ['bash', 'dash', 'busybox sh', 'zsh', 'fish', 'tcsh'])
    it(`do not reach a listener in ${shell}, from the login on and after a job`, () =>
      withShell(shell, FILES, async ({ host }) => {
        await host.close()
        const commands = ['false | true', 'ls *.log', 'test -d a && cd a', 'eval echo b']
        const shown = await listen(host, [...commands, `echo ${'x'.repeat(1100)}`, 'sleep 0 &', ...commands])
        match(shown, /a\.log.*a\.log/s)
        doesNotMatch(shown, INTERNAL)
      }))

  it("do not hide a job's lines that interrupt their echo", () => {
    const output = new InternalOutput(' _czmq_run 0 "unset _czmq_set" && :\r', {
      statement: undefined,
      hasJobs: true,
    })
    output.push(' _czmq_run 0one\r\n "unset _czmq_settwo" && :\r\n\r\npipe:0:\r\n')
    match(output.end(), /one.*two/s)
  })

  it('do not hide other output from a listener if the session has started a job', () =>
    // The checksum of the shell's state runs this program before and after the command
    withShell(
      'bash',
      { cksum: '#!/bin/sh\ncat >/dev/null; echo progress >/dev/tty; echo 1 1\n' },
      async ({ host }) => {
        const shown = await listen(host, ['true &', 'test -d a && cd a'])
        deepEqual(shown.match(/progress/g), ['progress', 'progress'])
      },
    ))
})
