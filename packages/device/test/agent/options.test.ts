import { rejects } from 'node:assert/strict'
import { Agent } from '../../src/agent.ts'
import { Inventory } from '../../src/index.ts'

describe('the options of an agent', () => {
  it('are rejected if they are a promise', () => {
    const options = { nameserver: 'inproc://names', address: 'inproc://agent', devices: Inventory.of([]) }
    return rejects(Agent.start(Promise.resolve(options) as never), TypeError)
  })
})
