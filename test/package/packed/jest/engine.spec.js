const { Engines, task } = require('@czmq/engine')
const { tasks } = require('./tasks.js')

test('inline tasks run with coverage', async () => {
  expect(String(tasks.sign)).toMatch(/cov_/)
  const engines = await Engines.start({ count: 1 })
  try {
    expect(await engines.map(tasks.sign, [2, -2]).toArray()).toEqual(['plus', 'minus'])
    expect(await engines.run(tasks.nameOf, 'a/b')).toBe('b')
    expect(await engines.run(() => task().signal.aborted)).toBe(false)
  } finally {
    await engines.close()
  }
}, 60_000)
