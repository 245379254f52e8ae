import { deepEqual, equal } from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readlinkSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { text } from 'node:stream/consumers'
import { describeOnLinux } from '../../../../../test/helpers/linux.ts'
import { until } from '../../../../../test/helpers/until.ts'
import { answerQuestions } from '../../../src/transport/openssh/askpass.ts'

/** Returns the files of this process's descriptors that begin with a prefix, even if they were removed. */
function listOpenFiles(prefix: string): string[] {
  return readdirSync('/proc/self/fd')
    .flatMap((fd) => {
      try {
        return readlinkSync(`/proc/self/fd/${fd}`)
      } catch {
        // The descriptor has been closed meanwhile
        return []
      }
    })
    .filter((file) => file.startsWith(prefix))
}

/** Runs the askpass script as ssh does, and resolves once its question has arrived. */
async function ask() {
  let answer: ((secret: string) => void) | undefined
  const { environment, stop } = await answerQuestions(() => new Promise((resolve) => (answer = resolve)))
  const { SSH_ASKPASS: program = '', CZMQ_DEVICE_ASKPASS: name = '' } = environment
  const script = spawn(program, ['Password:'], { env: { ...process.env, ...environment } })
  await until(() => answer !== undefined)

  const listFiles = () => readdirSync(dirname(name)).filter((file) => file.startsWith(`${basename(name)}.`))
  const waitForCleanup = () => until(() => listFiles().length + listOpenFiles(`${name}.`).length === 0)
  return { script, stop, answer: (secret: string) => answer?.(secret), listFiles, waitForCleanup }
}

describeOnLinux("a question of ssh's askpass script", () => {
  it('leaves no descriptor and no file if the login ends while the secret is read', async () => {
    const { script, stop, answer, listFiles, waitForCleanup } = await ask()
    script.kill('SIGKILL')
    await once(script, 'close')
    stop()
    equal(listFiles().length, 2)

    answer('lovelace')
    await waitForCleanup()
  })

  it('is answered even if the script has outlived its ssh', async () => {
    const { script, stop, answer, waitForCleanup } = await ask()
    stop()
    answer('lovelace')

    deepEqual(await Promise.all([text(script.stdout), once(script, 'close')]), ['lovelace\n', [0, null]])
    await waitForCleanup()
  })
})
