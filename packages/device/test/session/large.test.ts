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
        return process.cpuUsage(start).user
      }
      const short = await take(4)
      // Ten times as much would take a hundred times as long if it were quadratic
      const long = await take(40)
      equal(long < 30 * short, true, `${short} and ${long} µs`)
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
