// Follows the advice of the messages about scripts, in each shell.

import { deepEqual, equal, match } from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import type { Reply } from '../../src/index.ts'
import { type LocalShell, withShell } from '../bed/local-shell.ts'
import { describeNeeding } from '../bed/programs.ts'
import { captureWarnings } from '../bed/warnings.ts'

const SHELLS = ['bash', 'zsh', 'fish', 'tcsh']
const PROGRAMS = [...SHELLS, 'dash', 'script']

interface Remedy {
  readonly advice: string
  readonly shell: string
  readonly script: string
}

/** Runs `work` in an inner shell. Each call has a new device, because a device emits the warning only once. */
function withInnerShell(shell: string, work: (local: LocalShell) => Promise<unknown>): Promise<string[]> {
  return captureWarnings(() =>
    withShell('dash', {}, async (local) => {
      await local.host('level=outer')
      await local.host(shell)
      await work(local)
    }),
  )
}

/** Runs a script in the way that the message advises for the shell. */
function runAsAdvised({ host, home }: LocalShell, { advice, shell, script }: Remedy): Promise<Reply> {
  const [, shellsWithFile = ''] = /In ([\w ]+), run it from a file/.exec(advice) ?? []
  if (shellsWithFile.split(' or ').includes(shell)) {
    writeFileSync(`${home}/steps`, `${script}\n`)
    return host.run(`${shell} steps`)
  }
  match(advice, /[Pp]ut .* in parentheses/)
  return host.run(`(\n${script}\n)`)
}

describeNeeding(
  PROGRAMS,
  'the remedy for an inner shell that has ended keeps that shell, and the guard:',
  () => {
    const script = 'echo before\ntest -d missing || exit 1\necho after'
    const isInOuterShell = async ({ host }: LocalShell) => (await host.run('echo $level')).text === 'outer'

    for (const shell of SHELLS)
      it(shell, async () => {
        let advice = ''
        await withInnerShell(shell, async (local) => {
          await local.host.run(script)
          advice = await local.host('true').catch(String)
          await local.host.open()
          equal(await isInOuterShell(local), true)
        })
        match(advice, /has ended an inner shell/)

        const later = await withInnerShell(shell, async (local) => {
          const { text, status } = await runAsAdvised(local, { advice, shell, script })
          deepEqual([text, status, await isInOuterShell(local)], ['before', 1, false])
        })
        deepEqual(later, [])
      })
  },
)

describeNeeding(PROGRAMS, "the remedy of CZMQ_DEVICE_MIXED_OUTPUT gives exactly the job's output:", () => {
  // The echo of such a long line cannot be told from a job's output
  const buildScript = (job: string) => `${job} &\ntrue ${'x'.repeat(1200)}\nwait`
  const numbers = Array.from({ length: 200 }, (_, index) => String(index + 1))
  // tcsh reports its jobs even in a file
  const isJobNotice = (line: string) => line.startsWith('[1] ')

  for (const shell of SHELLS)
    it(shell, async () => {
      const [advice = ''] = await withInnerShell(shell, ({ host }) => host(buildScript('seq 200 >log')))
      match(advice, /A background job may have printed/)

      const later = await withInnerShell(shell, async (local) => {
        const { text, status } = await runAsAdvised(local, { advice, shell, script: buildScript('seq 200') })
        deepEqual([text.split('\n').filter((line) => !isJobNotice(line)), status], [numbers, 0])
      })
      deepEqual(later, [])
    })
})
