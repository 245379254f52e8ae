import { equal, ok } from 'node:assert/strict'
import { ByteBudget } from '../../src/jetstream/byte-budget.ts'
import { range } from '../items.ts'

describe('ByteBudget', () => {
  it('starts many small reads between two large uploads', () => {
    const budget = new ByteBudget()
    const started: { flow: string; finish(bytes: number): void }[] = []
    const add = (flow: string, bytes: number) =>
      budget.add(flow, { bytes, start: (finish) => started.push({ flow, finish }) > 0 })
    for (const _ of range(4)) add('U', 200_000)
    for (const _ of range(8)) add('r', 300)
    // Transfers of 0 bytes do not raise the limit
    for (const { finish } of started) finish(0)
    equal(started.map(({ flow }) => flow).join(''), 'UUrrrrrrrrUU')
  })

  it('does not take a link for wider because responses have piled up while the program was busy', () => {
    const [bytesPerMs, bytes, busyMs] = [100, 13_000, 1500]
    let [now, freeAt, busyAt, backlogMs] = [0, 0, 3000, 0]
    const responses: { time: number; finish(bytes: number): void }[] = []
    const start = (finish: (bytes: number) => void) => {
      freeAt = Math.max(freeAt, now) + bytes / bytesPerMs
      backlogMs = Math.max(backlogMs, freeAt - now)
      return responses.push({ time: freeAt, finish }) > 0
    }
    const realNow = performance.now
    performance.now = () => now
    try {
      const budget = new ByteBudget()
      for (const _ of range(500)) budget.add('a', { bytes: undefined, start })
      for (const { time, finish } of responses) {
        now = Math.max(now, time)
        if (now > busyAt) [now, busyAt] = [now + busyMs, now + 3 * busyMs]
        finish(bytes)
      }
    } finally {
      performance.now = realNow
    }
    ok(backlogMs < 2 * busyMs, `${backlogMs} ms`)
  })
})
