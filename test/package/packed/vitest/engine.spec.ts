import { Engines } from '@czmq/engine'
import { expect, test } from 'vitest'
import { nameOf, ofPackage, sign, state } from './tasks'

test('inline tasks run, also with coverage', { timeout: 60_000 }, async () => {
  const engines = await Engines.start({ count: 1 })
  try {
    expect(await engines.map(sign, [2, -2]).toArray()).toEqual(['plus', 'minus'])
    expect(await engines.run(nameOf, 'a/b')).toBe('b')
    expect([...(await engines.run(state))]).toEqual([{ aborted: false }])
    expect(await engines.run(ofPackage)).toBe('function')
  } finally {
    await engines.close()
  }
})
