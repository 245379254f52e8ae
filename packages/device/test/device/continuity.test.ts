import { equal, rejects } from 'node:assert/strict'
import { device } from '../../src/index.ts'
import { itNeeding } from '../bed/programs.ts'
import { fixedScript, withScript } from '../bed/scripted.ts'

const router = fixedScript('r1>', {}, { enable: 'r1#', configure: 'r1(config)#', end: 'r1#' })

describe('after a session has ended', () => {
  it('the next command re-enters privileged mode', () =>
    withScript(router, { driver: 'cisco-ios' }, async ({ host, hangUp }) => {
      await host.enter('privileged')
      await hangUp()
      await host('show clock')
      equal(host.mode, 'privileged')
    }))

  for (const driver of ['cisco-ios', 'common'])
    it(`a command meant for config mode rejects with ConnectionLost and is not sent: ${driver}`, () =>
      withScript(router, { driver }, async ({ host, hangUp, typed }) => {
        await host('enable')
        await host('configure terminal')
        await hangUp()
        await rejects(host('reload'), { name: 'ConnectionLost', delivered: false, message: /r1\(config\)#/ })
        equal(typed.includes('reload'), false)
        await host('show clock')
      }))

  itNeeding(
    ['script'],
    "the shell's working directory is restored, or the next command reports it as lost",
    async () => {
      await using host = device('local:///bin/sh')
      await host('cd /usr')
      await host.enter('exec')
      await host('cd lib')
      await rejects(host('cat', { timeout: 50 }), { name: 'Timeout' })
      equal(await host('pwd'), '/usr/lib')
      await host('cd "$(dirname /usr/share/x)"')
      await host('name=1')
      await rejects(host('cat', { timeout: 50 }), { name: 'Timeout', message: /variables are lost/ })
      await rejects(host('pwd'), { name: 'ConnectionLost', delivered: false, message: /directory/ })
    },
  )
})
