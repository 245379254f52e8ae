import { deepEqual, rejects } from 'node:assert/strict'
import { type Device, device } from '../../src/index.ts'
import { type AgentDevice, startAgentFor } from '../bed/agent.ts'
import { type Box, startBox } from '../bed/box.ts'

for (const way of ['directly', 'through an agent'])
  describe(`a call whose arguments are reused before its turn, ${way}`, () => {
    let box: Box
    let agent: AgentDevice | undefined
    let host: Device
    before(async () => {
      box = await startBox({
        prompt: 'sw#',
        commands: {
          configure: (talk) => Object.assign(talk, { prompt: 'sw(config)#' }),
          end: (talk) => Object.assign(talk, { prompt: 'sw#' }),
          show: ({ say }) => say('hostname sw\r\nend\r\n'),
          odd: ({ say }) => say('The moon is full\r\n'),
          copy: async ({ ask, say }) => say(`to ${await ask('Name? ')}\r\n`),
        },
      })
      const url = `telnet://127.0.0.1:${box.port}/cisco-ios`
      agent = way === 'directly' ? undefined : await startAgentFor({ url })
      host = agent?.host ?? device(url)
    })
    after(async () => {
      await host.close()
      await agent?.stop()
      await box.stop()
    })

    it('compares with the lines that diff() was called with', async () => {
      const lines = ['hostname sw']
      const diffs = ['vlan 10', 'vlan 20'].map((line) => {
        lines[1] = line
        return host.diff(lines)
      })
      deepEqual(
        (await Promise.all(diffs)).map(([first]) => first),
        ['vlan 10', 'vlan 20'],
      )
    })

    it('gives the answers that it was called with', async () => {
      const answer: [RegExp, string] = [/Name\? $/, '']
      const answers = [answer]
      const replies = ['one', 'two'].map((name) => {
        answer[1] = name
        return host('copy', { answers })
      })
      answers.length = 0
      deepEqual(
        (await Promise.all(replies)).map((text) => text.split('\n').at(-1)),
        ['to one', 'to two'],
      )
    })

    it('keeps its remarks and other options', async () => {
      const options = { remarks: [/sun/], onUnclear: 'stop' as 'stop' | 'warn' }
      const change = host.configure('odd', options)
      options.remarks[0] = /moon/
      options.onUnclear = 'warn'
      await rejects(change, /is unclear/)
    })

    it('ignores the index that map() passes in the place of options', async () => {
      const call: (command: string) => Promise<string> = host
      deepEqual(await Promise.all(['odd', 'odd'].map(call)), ['The moon is full', 'The moon is full'])
    })

    it('uses inherited options', () =>
      rejects(host.configure('odd', Object.create({ onUnclear: 'stop' })), /is unclear/))
  })
