import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'
import { skipUnlessLinux } from '../helpers/linux.ts'

describe('A frame that exceeds the available memory', () => {
  it('causes ENOMEM in every function that copies it', async function () {
    skipUnlessLinux(this)
    const outcome = await runCode(
      `import * as zframe from '$src/zframe/index.ts'
       import * as zmsg from '$src/zmsg/index.ts'
       import { limitMemory } from '$test/helpers/limits.ts'
       const large = new Uint8Array(2 ** 28)
       const frame = zframe.new(large)
       const message = zmsg.new()
       const codes = []
       function attempt(call) {
         try {
           call()
           codes.push('worked')
         } catch (error) {
           codes.push(error.code)
         }
       }
       limitMemory('addressSpace', 2 ** 27)
       attempt(() => zframe.new(large))
       attempt(() => zframe.dup(frame))
       attempt(() => zframe.reset(frame, large))
       attempt(() => zmsg.addmem(message, large))
       attempt(() => zmsg.pushmem(message, large))
       zmsg.append(message, frame)
       attempt(() => zmsg.dup(message))
       attempt(() => zmsg.encode(message))
       attempt(() => zmsg.addmsg(zmsg.new(), message))
       codes.push(zmsg.size(message), zmsg.contentSize(message) === large.length)
       console.log(JSON.stringify(codes))`,
    )
    assert.equal(outcome.code, 0, outcome.stderr)
    assert.deepEqual(JSON.parse(outcome.stdout), [...Array.from({ length: 8 }, () => 'ENOMEM'), 1, true])
  })
})
