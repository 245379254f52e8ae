import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'
import { skipUnlessLinux } from '../helpers/linux.ts'

describe('Receiving a picture when memory runs out', () => {
  it('throws ENOMEM with the received frames attached, and leaks no handle', async function () {
    skipUnlessLinux(this)
    const outcome = await runCode(
      `import { liveHandles } from '$src/handles/handle.ts'
       import * as zframe from '$src/zframe/index.ts'
       import * as zmsg from '$src/zmsg/index.ts'
       import { unpack } from '$src/zsock/binary.ts'
       import { decode as decodePlanned, parseRecvPicture } from '$src/zsock/decode.ts'
       import { decodeOrThrow } from '$src/zsock/reader.ts'
       import { limitMemory } from '$test/helpers/limits.ts'
       const room = 2 ** 27
       const empty = Buffer.alloc(0)
       const half = Buffer.alloc(room * 0.6)
       const large = Buffer.alloc(room * 2)
       zframe.from('all of C that is needed').destroy()
       zmsg.new().destroy()
       const found = []
       const decode = (letters, frames) => decodePlanned(parseRecvPicture(letters.join('')), frames)
       function attempt(read, letters, frames) {
         try {
           decodeOrThrow(letters, frames, 'zsock_recv', () => read([...letters], frames))
           found.push('worked')
         } catch (error) {
           found.push(error.code + ' ' + (error.frames === frames) + ' ' + liveHandles())
         }
       }
       limitMemory('addressSpace', room)
       attempt(decode, 'f', [large])
       attempt(decode, 'm', [large])
       attempt(decode, 'ff', [half, half])
       attempt(decode, 'fm', [half, half])
       attempt(decode, 'bb', [large, large])
       attempt(unpack, 'f', [empty, large])
       attempt(unpack, 'm', [empty, large])
       attempt(unpack, 'fm', [empty, half, half])
       console.log(JSON.stringify(found))`,
    )
    assert.equal(outcome.code, 0, outcome.stderr)
    const refused = 'ENOMEM true 0'
    assert.deepEqual(JSON.parse(outcome.stdout), [
      ...Array.from({ length: 4 }, () => refused),
      'worked',
      ...Array.from({ length: 3 }, () => refused),
    ])
  })
})
