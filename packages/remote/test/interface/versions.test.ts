import assert from 'node:assert/strict'
import { call, introspect, method, provides } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

describe('interface versions', () => {
  const { daemon: start, context } = useFixtures()

  @provides('com.foo.old', { version: '1.4' })
  class Old {
    @method who(): string {
      return 'old'
    }
  }

  it("are compatible if the service has the same major version as 'wants' and is not older", async () => {
    const daemon = await start()
    daemon.provide(Old)
    daemon.provide('com.foo.none', { who: () => 'none' })
    const com = context()
    const old = com.connect<Old>(daemon.address, 'com.foo.old', { wants: '1.2' })
    assert.equal(await old.who(), 'old')
    assert.equal((await introspect(old)).version, '1.4')
    for (const wants of ['1.4.0', '1', '1.3.9']) assert.equal(await call(old, { wants }).who(), 'old')
    for (const wants of ['2', '1.5', '1.4.1', '0', 'x', ''])
      await assert.rejects(call(old, { wants }).who(), {
        code: 4,
        message: `The interface com.foo.old has version 1.4 here, but ${wants} is required`,
      })
    const none = com.connect<Old>(daemon.address, 'com.foo.none', { wants: '1' })
    await assert.rejects(none.who(), { message: /has no version here/ })
  })
})
