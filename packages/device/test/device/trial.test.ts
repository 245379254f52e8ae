import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { type Device, device, Inventory } from '../../src/index.ts'
import { startAgentFor } from '../bed/agent.ts'
import { startBox } from '../bed/box.ts'
import { fixedScript, type Script, type ScriptedSession, withScript } from '../bed/scripted.ts'
import { captureWarnings } from '../bed/warnings.ts'

const PENDING = { name: 'DeviceError', message: /trial commit is pending.* Call confirm\(/, delivered: false }
const XR = fixedScript('pe#', {}, { configure: 'pe(config)#', end: 'pe#' })

/** Junos prints a line above each prompt, in all sessions, while a commit is pending. */
function junos(state = { isWaiting: false }): Script {
  let isEditing = false
  const prompt = () =>
    `\n${state.isWaiting ? '# commit confirmed will be rolled back in 5 minutes\n' : ''}${isEditing ? '[edit]\nops@r1# ' : 'ops@r1> '}`
  return {
    prompt: '',
    greet: (console) => {
      isEditing = false
      console.prompt = prompt()
    },
    reply: (line, console) => {
      if (/^(configure|exit)/.test(line)) isEditing = line.startsWith('configure')
      if (line.startsWith('commit')) state.isWaiting = line.includes('confirmed')
      console.prompt = prompt()
      if (line.startsWith('show configuration')) return 'set system host-name r1'
      return line.startsWith('commit') ? 'commit complete' : ''
    },
  }
}

describe('a trial commit of Junos', () => {
  for (const session of ['the same', 'a new'])
    it(`is confirmed in ${session} session`, () => {
      const state = { isWaiting: false }
      return withScript(junos(state), { driver: 'junos' }, async ({ host }) => {
        await host.configure('set a', { confirm: 5 })
        if (session === 'a new') await host.close()
        equal(await host('show configuration'), 'set system host-name r1')
        const replies = await host.confirm()
        deepEqual(
          [state.isWaiting, replies.map(({ text, ok }) => [text, ok])],
          [false, [['commit complete', true]]],
        )
      })
    })

  it('is rejected if its lines include "commit"', () =>
    withScript(junos(), { driver: 'junos' }, async ({ host, typed }) => {
      await rejects(host.configure(['set a', 'commit'], { confirm: 5 }), /would be permanent/)
      equal(typed.includes('set a'), false)
    }))

  for (const mode of ['exec', 'config'])
    it(`of another session makes a change in the mode ${mode} fail, until that trial has ended`, () => {
      const state = { isWaiting: false }
      return withScript(junos(state), { driver: 'junos' }, async ({ host, typed }) => {
        await host.enter(mode)
        state.isWaiting = true
        await rejects(host.configure('set b'), PENDING)
        deepEqual([typed.includes('set b'), state.isWaiting, host.mode], [false, true, mode])

        state.isWaiting = false
        await host.configure('set b')
        equal(typed.includes('set b'), true)
      })
    })

  it('does not block a change once another session has confirmed it', () => {
    const state = { isWaiting: false }
    return withScript(junos(state), { driver: 'junos' }, async ({ host }) => {
      await host.configure('set a', { confirm: 5 })
      state.isWaiting = false
      await host.save()
      equal((await host.configure('set b')).at(-1)?.text, 'commit complete')
    })
  })

  it('makes configure() fail without settings, which otherwise sends nothing', () => {
    const state = { isWaiting: true }
    return withScript(junos(state), { driver: 'junos' }, async ({ host, typed }) => {
      const inputs = [[], '', ['# a comment'], 'end', await host.diff('set system host-name r1')]
      typed.length = 0
      for (const lines of inputs) await rejects(host.configure(lines), PENDING)
      deepEqual(await host.configure([], { confirm: 5 }), [])

      state.isWaiting = false
      for (const lines of inputs) deepEqual(await host.configure(lines), [])
      deepEqual(typed.filter(Boolean), [])
    })
  })

  it('cannot be confirmed if none is pending, or if the device has rolled it back', () => {
    const state = { isWaiting: false }
    return withScript(junos(state), { driver: 'junos' }, async ({ host, typed }) => {
      await rejects(host.confirm(), { name: 'NothingToConfirm' })
      await host.configure('set a', { confirm: 5 })
      state.isWaiting = false
      await rejects(host.confirm(), { name: 'NothingToConfirm' })
      equal(typed.includes('commit'), false)
    })
  })
})

describe('a trial commit on IOS XR, which lasts only as long as its session,', () => {
  it('is confirmed in the same session without a warning', () =>
    withScript(XR, { driver: 'iosxr' }, async ({ host, typed }) => {
      const warnings = await captureWarnings(async () => {
        await host.configure('line', { confirm: 5 })
        await rejects(host.backup(), { name: 'ModeUnreachable', message: /Call confirm\(\) first/ })
        await host.confirm()
        await host.close()
      })
      deepEqual([warnings, typed.slice(-3)], [[], ['commit confirmed minutes 5', 'commit', 'end']])
    }))

  for (const how of ['is closed', 'leaves the mode'])
    it(`causes a warning if the session ${how}, and can no longer be confirmed`, () =>
      withScript(XR, { driver: 'iosxr' }, async ({ host, typed }) => {
        await host.configure('line', { confirm: 5 })
        const warnings = await captureWarnings(() =>
          how === 'is closed' ? host.close() : host.enter('exec'),
        )
        match(warnings.join(), /rolls the trial commit back/)
        await rejects(host.confirm(), { name: 'NothingToConfirm' })
        equal(typed.includes('commit'), false)
      }))

  it('is not affected by save(), and its loss with the session is reported by the next call', () =>
    withScript(XR, { driver: 'iosxr' }, async ({ host, typed, hangUp }) => {
      await host.configure('line', { confirm: 5 })
      await rejects(host.save(), PENDING)
      equal(typed.at(-1), 'commit confirmed minutes 5')
      await hangUp()
      const warnings = await captureWarnings(() => rejects(host.confirm(), { name: 'ConnectionLost' }))
      match(warnings.join(), /rolls the trial commit back/)
    }))

  it('cannot be confirmed after it has expired', () =>
    withScript(XR, { driver: 'iosxr' }, async ({ host }) => {
      await host.configure('line', { confirm: 5 })
      const later = Date.now() + 300_000
      const { now } = Date
      Date.now = () => later
      const confirmed = host.confirm().finally(() => {
        Date.now = now
      })
      await rejects(confirmed, /trial commit has expired/)
      equal(host.mode, 'exec')
    }))

  it('is reported as an error by Inventory.run(), which closes the session', async () => {
    const box = await startBox({
      prompt: 'pe#',
      commands: { configure: (talk) => (talk.prompt = 'pe(config)#') },
    })
    const inventory = Inventory.of([`telnet://127.0.0.1:${box.port}/iosxr`])
    const errors: string[] = []
    await captureWarnings(async () => {
      for await (const { error } of inventory.run((host) => host.configure('line', { confirm: 5 })))
        errors.push(String(error))
    })
    await box.stop()
    match(errors.join(), /rolls the trial commit back/)
  })
})

describe('during a trial commit of VyOS,', () => {
  const folder = freshFolder()
  const script = fixedScript('ops@gw:~$ ', {}, { configure: 'ops@gw# ', exit: 'ops@gw:~$ ' })
  const withTrial = (work: (session: ScriptedSession) => Promise<void>) =>
    withScript(script, { driver: 'vyos' }, async (session) => {
      await session.host.configure('set a', { confirm: 5 })
      session.typed.length = 0
      await work(session)
    })

  it('an empty list, other lines and a save send nothing until confirm()', () =>
    withTrial(async ({ host, typed }) => {
      const calls = [() => host.configure([]), () => host.configure('set b'), () => host.save()]
      for (const call of calls) await rejects(call(), PENDING)
      equal(typed.length, 0)

      await host.confirm()
      for (const call of calls) await call()
      deepEqual(typed.slice(3), ['configure', 'set b', 'commit', 'exit', 'configure', 'save', 'exit'])
    }))

  it('lines are sent as another trial commit', () =>
    withTrial(async ({ host, typed }) => {
      await host.configure('set b', { confirm: 2 })
      deepEqual(typed, ['configure', 'set b', 'commit-confirm 2', 'exit'])
    }))

  it("the device's own command confirms it, too", () =>
    withTrial(async ({ host, typed }) => {
      await host.enter('config')
      await host('confirm')
      await host.save()
      equal(typed.includes('save'), true)
    }))

  it('a replay sends the lines and the save if its transcript has no format', async () => {
    const file = join(folder(), 'trial.txt')
    await withScript(script, { driver: 'vyos' }, async ({ host }) => {
      host.record(file)
      await host.configure('set a', { confirm: 5 })
      for (const line of ['configure', 'save', 'set b', 'commit', 'exit']) await host(line)
    })
    writeFileSync(file, readFileSync(file, 'utf8').replace(', format 3', ''))

    await using replayed = device({ url: `replay://${file}`, driver: 'vyos' })
    await replayed.configure('set a', { confirm: 5 })
    await replayed.save()
    equal((await replayed.configure('set b')).at(-1)?.command, 'commit')
  })

  it('a replay refuses the lines and the save that its recording has sent only after confirm()', async () => {
    const file = join(folder(), 'refused.txt')
    const check = async (host: Device) => {
      await host.configure('set a', { confirm: 5 })
      await rejects(host.configure('set b'), PENDING)
      await rejects(host.save(), PENDING)
      await host.confirm()
      await host.configure('set b')
      await host.save()
    }
    await withScript(script, { driver: 'vyos' }, ({ host }) => {
      host.record(file)
      return check(host)
    })

    await using replayed = device({ url: `replay://${file}`, driver: 'vyos' })
    await check(replayed)
  })
})

describe('a trial commit through an agent', () => {
  it('is confirmed by confirm(), but not by an empty list', async () => {
    const box = await startBox({
      prompt: 'pe#',
      commands: { configure: (talk) => (talk.prompt = 'pe(config)#'), end: (talk) => (talk.prompt = 'pe#') },
    })
    const { host, stop } = await startAgentFor({ url: `telnet://127.0.0.1:${box.port}/iosxr` })
    try {
      await host.configure('line', { confirm: 5 })
      await rejects(host.configure([]), PENDING)
      equal(box.typed.includes('commit'), false)
      await host.confirm()
      equal(box.typed.includes('commit'), true)
    } finally {
      await stop()
      await box.stop()
    }
  })
})

describe('confirm()', () => {
  it('fails on a device without trial commits', () =>
    withScript(fixedScript('r1#'), { driver: 'ios' }, ({ host }) =>
      rejects(host.confirm(), { name: 'InvalidDriver' }),
    ))

  it('fails on VyOS if no commit is pending', () => {
    const script = fixedScript(
      'ops@gw:~$ ',
      { confirm: 'No confirm pending' },
      { configure: 'ops@gw# ', exit: 'ops@gw:~$ ' },
    )
    return withScript(script, { driver: 'vyos' }, async ({ host }) => {
      await rejects(host.confirm(), /No confirm pending/)
    })
  })
})
