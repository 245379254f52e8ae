import { deepEqual, equal, notEqual } from 'node:assert/strict'
import { until } from '../../../../test/helpers/until.ts'
import { CONFIGURATION } from '../bed/router.ts'
import { failureOf } from './cell.ts'
import { ALL, createEnding, DIRECT, describeMatrix, ENDINGS, waysFor } from './matrix.ts'

const LINES = ['ntp server 192.0.2.1', 'ntp server 192.0.2.2', 'ntp server 192.0.2.3'] as const

describeMatrix('a router', (scenario) => {
  for (const name of ENDINGS) {
    scenario(`gets no further line and no save after ${name}`, waysFor(name, ALL), async (cell) => {
      const [r1, ending] = [await cell.createDevice('cisco-ios'), createEnding(name, cell)]
      cell.router.interrupt(LINES[1], ending.act)
      const change = ending.run((options) => r1.configure(LINES, { ...options, save: true }))
      equal((await failureOf(change, ...ending.errors)).delivered, 'unknown')
      equal(await r1('show mode'), 'exec')
      await cell.drain()
      deepEqual([cell.router.lines.includes(LINES[2]), cell.router.saved], [false, null])
    })

    scenario(`gets no commit after ${name}`, waysFor(name, ['telnet', 'agent']), async (cell) => {
      const [r1, ending] = [await cell.createDevice('junos'), createEnding(name, cell)]
      const lines = LINES.map((each) => `set system ${each}`)
      cell.router.interrupt(lines[1] ?? '', ending.act)
      const change = ending.run((options) => r1.configure(lines, options))
      equal((await failureOf(change, ...ending.errors)).delivered, 'unknown')
      equal(await r1('show mode'), 'exec')
      await cell.drain()
      deepEqual([cell.router.lines.includes('commit'), cell.router.running], [false, []])
    })

    scenario(`gives no partial backup after ${name}`, waysFor(name, ALL), async (cell) => {
      const [r1, ending] = [await cell.createDevice('cisco-ios'), createEnding(name, cell)]
      cell.router.interrupt('show running-config', ending.act)
      await failureOf(ending.run(r1.backup), ...ending.errors)
      equal(await r1.backup(), CONFIGURATION)
    })
  }

  for (const name of ['a signal', 'a timeout'] as const)
    for (const step of ['configure terminal', 'end'])
      scenario(`gets nothing after ${name} during "${step}"`, ALL, async (cell) => {
        const [r1, ending] = [await cell.createDevice('cisco-ios'), createEnding(name, cell)]
        cell.router.interrupt(step, ending.act)
        const change = ending.run((options) => r1.configure(LINES, { ...options, save: true }))
        equal((await failureOf(change, ...ending.errors)).delivered, 'unknown')
        await cell.drain()
        equal(cell.router.lines.at(-1), step)
      })

  scenario('gets nothing of the calls that are cancelled in the queue', ALL, async (cell) => {
    const [r1, controller] = [await cell.createDevice('cisco-ios'), new AbortController()]
    const options = { signal: controller.signal }
    cell.router.hook = (line) => line === 'show mode' && controller.abort()
    const first = r1('show mode')
    const calls = [r1.configure(LINES, options), r1.save(options), r1.backup(options), r1.diff('', options)]
    for (const { delivered } of await Promise.all(calls.map((each) => failureOf(each, 'Cancelled'))))
      equal(delivered, false)
    await first
    await cell.drain()
    equal(cell.router.lines.at(-1), 'show mode')
  })

  scenario('that hangs up after an applied line is not reported as unchanged', ALL, async (cell) => {
    const r1 = await cell.createDevice('cisco-ios')
    cell.router.hook = (line, socket) => line === LINES[0] && socket.end('r1(config)#')
    notEqual((await failureOf(r1.configure(LINES, { save: true }), 'ConnectionLost')).delivered, false)
  })

  scenario(
    'gets no line for the mode config after that mode was lost',
    [...DIRECT, 'agent'],
    async (cell) => {
      const r1 = await cell.createDevice('cisco-ios')
      await r1.enter('config')
      if (cell.way === 'agent') await cell.replaceAgent()
      else {
        cell.link.cut()
        await until(() => r1.mode === null)
      }
      equal((await failureOf(r1(LINES[0]), 'ConnectionLost')).delivered, false)
      await cell.drain()
      equal(cell.router.lines.includes(LINES[0]), false)
    },
  )
})
