import { deepEqual, rejects } from 'node:assert/strict'
import { Engines } from '../../src/index.ts'
import { JetStreamQueue } from '../../src/jetstream.ts'
import { describeNats } from './nats.ts'
import { collectWarnings } from './warnings.ts'

describeNats('a promise in the place of options', (nats) => {
  const warnings = collectWarnings()
  const promise = Promise.resolve({}) as never

  it('is refused when engines start or a queue opens', async () => {
    await rejects(Engines.start(promise), TypeError)
    await rejects(Engines.find(promise), TypeError)
    await rejects(Engines.ssh(['127.0.0.1'], promise), TypeError)
    await rejects(JetStreamQueue.open(promise), TypeError)
    deepEqual(warnings.all, [])
  })

  it('causes one warning for each kind of options, and the defaults apply', async () => {
    await using engines = await Engines.start({ count: 1 })
    await using queue = await nats().open()
    for (const id of ['a', 'b']) {
      void queue.serve(engines.with(promise), promise)
      deepEqual(await queue.map((item: number) => item, [1], { id }).toArray(), [1])
    }
    const firstNames = warnings.all.flatMap(
      (text) => /\((\w+, \w+).* a promise\. Await/.exec(text)?.[1] ?? [],
    )
    deepEqual(firstNames, ['signal, timeout', 'signal, grace'])
  })
})
