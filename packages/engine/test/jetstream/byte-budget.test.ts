import { equal } from 'node:assert/strict'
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
})
