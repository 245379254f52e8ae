import { equal } from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { type Device, device } from '../../src/index.ts'
import { type Box, startBox } from '../bed/box.ts'

const LOADER = new URL('../../../../scripts/test/loader.mjs', import.meta.url).href
const LINE = `${'0123456789'.repeat(8)}\r\n`
const SOURCE = new URL('../../src/index.ts', import.meta.url)

/** Resolves to the output of a module that runs in its own process. */
async function runProgram(program: string): Promise<string> {
  const options = ['--expose-gc', '--import', LOADER, '--input-type=module', '--eval', program]
  return (await promisify(execFile)(process.execPath, options)).stdout
}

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
    const program = `
      import { device } from '${SOURCE}'
      const host = device('telnet://127.0.0.1:${box.port}')
      await host('lines 2')
      const before = process.resourceUsage().maxRSS
      const { name } = await host('lines 1000').catch((error) => error)
      console.log(name, process.resourceUsage().maxRSS - before)
      process.exit()`
    const [name, growth] = (await runProgram(program)).split(' ')
    equal(name, 'OutputTooLarge')
    equal(Number(growth) < 2 * 64 * 1024, true, `${growth} KiB`)
  })

  it('is not kept if it arrives between two commands', async () => {
    const program = `
      import { createServer } from 'node:net'
      import { once } from 'node:events'
      import { device } from '${SOURCE}'
      const server = createServer((socket) => {
        socket.on('data', (line) => socket.write(line + '\\r\\nsw1#')).write('sw1#')
      }).listen(0, '127.0.0.1')
      await once(server, 'listening')
      const host = device('telnet://127.0.0.1:' + server.address().port)
      const [[socket]] = await Promise.all([once(server, 'connection'), host.open()])
      // The second collection waits until the buffers of the first have been freed
      const measure = () => (gc(), gc(), process.memoryUsage().heapUsed + process.memoryUsage().external)
      const [before, closed] = [measure(), new Promise((resolve) => host.on('state', resolve))]
      const chunk = Buffer.from(${JSON.stringify(LINE)}.repeat(5000))
      for (let count = 0; count < 100; count++) if (!socket.write(chunk)) await once(socket, 'drain')
      socket.end()
      await closed
      console.log(measure() - before)
      server.close()`
    const growth = await runProgram(program)
    equal(Number(growth) < 10e6, true, `${growth} bytes`)
  })
})
