import { equal } from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { type Device, device } from '../../src/index.ts'
import { type Box, startBox } from '../bed/box.ts'

const LOADER = new URL('../../../../scripts/test/loader.mjs', import.meta.url).href
const LINE = `${'0123456789'.repeat(8)}\r\n`

describe('an output of many megabytes', () => {
  let box: Box
  let host: Device
  before(async () => {
    const repeat = async (say: (text: string) => void, text: string, count: number) => {
      for (let done = 0; done < count; done++) {
        say(text)
        await new Promise(setImmediate)
      }
    }
    box = await startBox({
      prompt: 'sw1#',
      commands: {
        lines: ({ say }, count) => repeat(say, LINE.repeat(5000), Number(count)),
        line: async ({ say }, count) => {
          await repeat(say, '0123456789'.repeat(40_000), Number(count))
          say('\r\n')
        },
      },
    })
    host = device(`telnet://127.0.0.1:${box.port}`)
    await host('lines 2')
  })
  after(async () => {
    await host.close()
    await box.stop()
  })

  for (const command of ['lines', 'line'])
    it(`takes linear time: ${command}`, async () => {
      const take = async (count: number) => {
        const start = process.cpuUsage()
        equal((await host(`${command} ${count}`)).length >= count * 400_000, true)
        // Only the sum is exact, because the kernel divides it between user and system by sampling
        const { user, system } = process.cpuUsage(start)
        return user + system
      }
      let inParts = 0
      for (let part = 0; part < 40; part++) inParts += await take(1)
      // Quadratic time would be 40 times as long
      const whole = await take(40)
      equal(whole < 8 * inParts, true, `40 parts take ${inParts} µs, the whole ${whole} µs`)
    })

  it('uses less than twice maxOutput in memory', async () => {
    const source = new URL('../../src/index.ts', import.meta.url)
    const program = `
      import { device } from '${source}'
      const host = device('telnet://127.0.0.1:${box.port}')
      await host('lines 2')
      const before = process.resourceUsage().maxRSS
      const { name } = await host('lines 1000').catch((error) => error)
      console.log(name, process.resourceUsage().maxRSS - before)
      process.exit()`
    const options = ['--import', LOADER, '--input-type=module', '--eval', program]
    const { stdout } = await promisify(execFile)(process.execPath, options)
    const [name, growth] = stdout.split(' ')
    equal(name, 'OutputTooLarge')
    equal(Number(growth) < 2 * 64 * 1024, true, `${growth} KiB`)
  })
})
