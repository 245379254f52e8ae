import { equal, rejects } from 'node:assert/strict'
import { type Script, withScript } from '../bed/scripted.ts'

/** Returns a device that keeps a new name across sessions, but not a context. */
function createRouter(): Script {
  let name = 'Router'
  return {
    prompt: '',
    greet: (console) => {
      console.prompt = `${name}#`
    },
    reply: (line, console) => {
      name = /^hostname (.*)/.exec(line)?.[1] ?? name
      if (/^(configure|hostname)/.test(line)) console.prompt = `${name}(config)#`
      else if (line === 'end') console.prompt = `${name}#`
      else if (line === 'changeto context guests') console.prompt = `${name}-guests#`
      return line === 'show clock' ? 'noon' : undefined
    },
  }
}

describe('after a session has ended at another prompt than that of its login', () => {
  it('commands go on if the device was renamed', () =>
    withScript(createRouter(), { driver: 'ios' }, async ({ host, hangUp }) => {
      await host.configure('hostname edge-berlin')
      await hangUp()
      equal(await host('show clock'), 'noon')
    }))

  it('commands are refused until open() if a new login does not show that prompt', () =>
    withScript(createRouter(), { driver: 'ios' }, async ({ host, hangUp, typed }) => {
      await host('changeto context guests', { newPrompt: true })
      await hangUp()
      for (const command of ['reload', 'reload'])
        await rejects(host(command), { name: 'ConnectionLost', delivered: false, message: /Router-guests#/ })
      equal(typed.includes('reload'), false)
      await host.open()
      equal(await host('show clock'), 'noon')
    }))
})
