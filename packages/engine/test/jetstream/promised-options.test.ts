import { rejects, throws } from 'node:assert/strict'
import { Engines } from '../../src/index.ts'
import { JetStreamQueue } from '../../src/jetstream.ts'
import { describeNats } from './nats.ts'

describeNats('a promise in the place of options', (nats) => {
  const promise = Promise.resolve({}) as never

  it('is refused when engines start or a queue opens', async () => {
    await rejects(Engines.start(promise), TypeError)
    await rejects(Engines.find(promise), TypeError)
    await rejects(Engines.ssh(['127.0.0.1'], promise), TypeError)
    await rejects(JetStreamQueue.open(promise), TypeError)
  })

  it('is refused by the methods of a queue', async () => {
    await using queue = await nats().open()
    await rejects(queue.serve(new Engines(), promise), /^TypeError: This call was given a promise/)
    await rejects(
      queue.submit((item: number) => item, [1], promise),
      /^TypeError: This call was given a promise/,
    )
    throws(() => queue.results('a', promise), /^TypeError: This call was given a promise/)
  })
})
