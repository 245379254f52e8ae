// Each test makes its call in a child process that has nothing else to wait for. If the call fails to keep
// the event loop alive, the child exits early. A server or timer in the same process would hide that bug.

import { deepEqual } from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { promisify } from 'node:util'
import { isLinux } from '../../../../test/helpers/linux.ts'
import { DIRECT, describeMatrix, untilExists } from './matrix.ts'

const PACKAGE = new URL('../../dist/index.js', import.meta.url).href

type Step = readonly [code: string, outcome: string]

const SESSION_STEPS: readonly Step[] = [
  ["host('touch ' + folder + '/started; read line')", 'ConnectionLost'],
  ["host('true').then(() => host.close())", 'resolved'],
  ["host.run('exit 255').catch(() => {})", 'resolved'],
  ["host('read line', { timeout: 20 })", 'Timeout'],
  ["host.open().then(() => host('read line', { signal: AbortSignal.timeout(20) }))", 'Cancelled'],
]
const SSH_STEPS: readonly Step[] = [
  ["host.upload(folder + '/file', folder + '/copy', { checksum: false })", 'resolved'],
  ["host.download(folder + '/none', folder + '/copy')", 'TransferFailed'],
  ["host.exec('true').then(() => host.close())", 'resolved'],
  ["host.exec('sleep 600', { timeout: 20 })", 'Timeout'],
  ["host.download(folder, folder + '/all', { recursive: true })", 'resolved'],
]

function runProgram(program: string): Promise<unknown> {
  return promisify(execFile)(process.execPath, ['--input-type=module', '-e', program], { timeout: 100_000 })
}

describeMatrix('a program that waits only for a device', (scenario) => {
  if (isLinux)
    scenario('has no more descriptors after its first download', ['ssh2'], async (cell) => {
      const program = `import { readdirSync } from 'node:fs'
        import { device } from '${PACKAGE}'
        const host = device(${JSON.stringify(await cell.createTarget())}, { connectTimeout: 60_000 })
        await host.open()
        const before = readdirSync('/proc/self/fd').length
        await host.download('/proc/version', '${cell.near}')
        console.log(readdirSync('/proc/self/fd').length - before)`
      deepEqual(await runProgram(program), { stdout: '0\n', stderr: '' })
    })

  for (const way of DIRECT)
    scenario('continues after each ending, and then exits', [way], async (cell) => {
      const steps = way === 'telnet' ? SESSION_STEPS : [...SESSION_STEPS, ...SSH_STEPS]
      writeFileSync(`${cell.far}/file`, 'text')
      const program = `import { device } from '${PACKAGE}'
        const [target, folder] = ${JSON.stringify([await cell.createTarget(), cell.far])}
        const host = device(target, { connectTimeout: 60_000, timeout: 60_000 })
        for (const step of [${steps.map(([code]) => `() => ${code}`)}])
          console.log(await step().then(() => 'resolved', (error) => error.name))`
      const [output] = await Promise.all([
        runProgram(program),
        untilExists(`${cell.far}/started`).then(() => cell.link.cut()),
      ])
      deepEqual(output, { stdout: steps.map(([, outcome]) => `${outcome}\n`).join(''), stderr: '' })
    })
})
