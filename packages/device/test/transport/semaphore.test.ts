import { deepEqual, rejects } from 'node:assert/strict'
import { Semaphore } from '../../src/transport/semaphore.ts'

describe('Semaphore', () => {
  const { signal } = new AbortController()
  const cancelled = () => new Error('cancelled')

  it('limits concurrency, and starts queued work in order, even after a failure', async () => {
    const semaphore = new Semaphore(2)
    const begun: number[] = []
    const ends: ((error?: Error) => void)[] = []
    const all = [0, 1, 2, 3].map((index) => {
      const work = new Promise<void>((resolve, reject) => {
        ends.push((error) => (error ? reject(error) : resolve()))
      })
      const begin = () => {
        begun.push(index)
        return work
      }
      return semaphore.run(begin, signal, cancelled)
    })
    deepEqual(begun, [0, 1])
    ends[1]?.(new Error('failed'))
    await rejects(all[1] ?? Promise.resolve(), /failed/)
    deepEqual(begun, [0, 1, 2])
    for (const end of ends) end()
    await Promise.all(all.toSpliced(1, 1))
    deepEqual(begun, [0, 1, 2, 3])
  })

  it('does not start work whose signal was aborted while it waited', async () => {
    const semaphore = new Semaphore(1)
    const end = new AbortController()
    let finish = () => {}
    const work = new Promise<void>((resolve) => {
      finish = resolve
    })
    const first = semaphore.run(() => work, signal, cancelled)
    const second = semaphore.run(() => Promise.reject(new Error('begun')), end.signal, cancelled)
    end.abort()
    await rejects(second, /cancelled/)
    finish()
    await first
    await semaphore.run(async () => {}, signal, cancelled)
  })
})
