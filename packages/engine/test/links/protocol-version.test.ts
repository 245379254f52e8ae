import { equal, rejects } from 'node:assert/strict'
import { hostname } from 'node:os'
import { startEngines } from '../../src/engines/start.ts'
import { Host } from '../../src/host/host.ts'
import { KIND } from '../../src/message/message.ts'

describe('an engine with another protocol version', () => {
  for (const [version, field] of [
    [1, ''],
    [2, ',"protocol":2'],
    [4, ',"protocol":4'],
  ] as const)
    it(`is refused by its host's name and stopped: version ${version}`, async () => {
      let lastKind = 0
      const start = startEngines({}, 1, (receive) => {
        return new Host((message) => {
          lastKind = message.kind
          const body = String(message.frames[0]).replace(/,"protocol":\d+/, field)
          receive({ ...message, frames: [Buffer.from(body)] })
        })
      })
      await rejects(start, {
        message: `${hostname()} has an incompatible version of @czmq/engine. Update it there`,
      })
      equal(lastKind, KIND.DIED)
    })
})
