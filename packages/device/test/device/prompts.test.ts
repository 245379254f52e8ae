import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { CommandFailed, type Device, device } from '../../src/index.ts'
import { type Box, type BoxOptions, startBox } from '../bed/box.ts'

/** Prompts, each with the prompt of another mode of the same device. */
const prompts: readonly [string | ((count: number) => string), string][] = [
  ['27N2(2960_PoE)>', '27N2(2960_PoE)#'],
  ['RBM_P<HUAWEI>', 'RBM_P[HUAWEI]'],
  ['leaf-3# ', 'leaf-3(conf-tm-dest)# '],
  ['[admin@MikroTik] > ', '[admin@MikroTik] /ip/address> '],
  ['A:ny-r1# ', '*A:ny-r1>config# '],
  ['<HUAWEI>', '[~HUAWEI]'],
  ['FGT60 # ', 'FGT60 (global) # '],
  ['\r\n{master:0}\r\nuser@mx> ', '\r\n{master:0}[edit]\r\nuser@mx# '],
  ['RP/0/RP0/CPU0:ios#', 'RP/0/RP0/CPU0:ios(config)#'],
  [(count) => `12:0${count % 10}:3${count % 7} sw1#`, 'sw1(config)#'],
  ['\x1b[32msw1\x1b[0m> ', 'sw1# '],
  ['>', '>>'],
  ['a $$', 'a $$'],
  ['% *', '% *'],
  ['x\r\n{} [ ', 'x\r\n{} [ '],
  ['user@host\r\n~$ ', 'user@host\r\n/tmp$ '],
  ['admin@PA-220(active)> ', 'admin@PA-220(active)# '],
  ['a-very-long-host-name-of-a-switch>', 'a-very-long-host-nam(config)#'],
]

const questions = [
  'Reload sw1? [confirm]',
  'sw1: reload? [confirm]',
  'sw1 will be reloaded [confirm]',
  'Destination filename [startup-config]? ',
  'Proceed? (y/n) [n]',
]

describe('the prompt of a device', () => {
  const started: { box: Box; host: Device }[] = []
  afterEach(async () => {
    for (const { box, host } of started.splice(0)) {
      await host.close()
      await box.stop()
    }
  })

  const start = async (options: BoxOptions, url = 'telnet://'): Promise<{ box: Box; host: Device }> => {
    const box = await startBox(options)
    const host = device(`${url}127.0.0.1:${box.port}`)
    started.push({ box, host })
    return { box, host }
  }

  for (const [prompt, other] of prompts)
    it(`is learned, in each mode: ${JSON.stringify(typeof prompt === 'string' ? prompt : prompt(0))}`, async () => {
      const { host } = await start({ prompt, other })
      const version = 'Version 1\n a\tb  \nnot a prompt>'
      equal(await host('version'), version)
      equal((await host('session')).split('\n').filter((line) => /show \d+$/.test(line)).length, 40)
      equal(await host('log'), '')
      await host('conf')
      equal(await host('version'), version)
    })

  it('is learned by sending a single empty line', async () => {
    const { box, host } = await start({ prompt: 'sw1>' })
    await host('version')
    deepEqual(box.typed, ['', 'version'])
  })

  for (const question of questions)
    it(`is not confused with a question: ${question}`, async () => {
      const { box, host } = await start({ prompt: 'sw1#' })
      await rejects(host(`ask ${question}`, { timeout: 300 }), (error) => {
        match(String(Reflect.get(Object(error), 'screen')), /[\]?] ?$/)
        return Reflect.get(Object(error), 'name') === 'Timeout'
      })
      deepEqual(box.typed, ['', `ask ${question}`])
    })

  it('is recognised after a refused command', async () => {
    const { host } = await start({ prompt: 'sw1#' })
    equal((await host.run('bogus')).ok, false)
    await rejects(host('bogus'), CommandFailed)
  })

  it('is recognised after paged output', async () => {
    const { host } = await start({ prompt: 'sw1#' })
    equal(await host('page'), 'one\ntwo\nthree')
  })

  it('is recognised after a telnet login; a wrong password is tried only once', async () => {
    const options = { prompt: 'sw1#', login: { user: 'ada', password: 'lovelace' } }
    const { host } = await start(options, 'telnet://ada:lovelace@')
    match(await host('version'), /^Version 1/)
    const { host: other, box } = await start(options, 'telnet://ada:wrong@')
    await rejects(other('version'), { name: 'AuthenticationFailed' })
    deepEqual(box.typed, ['ada', 'wrong'])
  })
})
