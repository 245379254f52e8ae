import { deepEqual, rejects, throws } from 'node:assert/strict'
import type { Engine } from '../../src/index.ts'
import { describeEngines } from '../started.ts'

describeEngines('options without keys', { count: 1 }, (engines) => {
  const scale = (value: number, factor = 1) => value * factor

  it('are refused if they are a promise, and apply once it is awaited', async () => {
    const options = Promise.resolve({ args: [100] })
    const message = /^TypeError: This call was given a promise: await it$/
    throws(() => engines().map(scale, [1], options as never), message)
    throws(() => engines().where(options as never), message)
    throws(() => engines().with(options as never), message)
    deepEqual(
      await engines()
        .map(scale, [1], await options)
        .toArray(),
      [100],
    )
  })

  it('are refused if they are a signal, which applies as { signal } or with its controller', async () => {
    const controller = new AbortController()
    const { signal } = controller
    controller.abort()

    const message = /^TypeError: .* pass \{ signal \}$/
    throws(() => engines().with(signal as never), message)
    throws(() => engines().map(scale, [1], signal as never), message)
    await rejects((engines().at(0) as Engine).idle(signal as never), message)

    for (const options of [{ signal }, controller])
      await rejects(engines().with(options).run(scale, 1), { name: 'AbortError' })
  })
})
