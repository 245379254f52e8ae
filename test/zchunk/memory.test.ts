import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'
import { skipUnlessLinux } from '../helpers/linux.ts'

describe('zchunk functions, when memory is short,', () => {
  it('throw ENOMEM, and leave the chunk unchanged unless they reallocate it', async function () {
    skipUnlessLinux(this)
    const program = `
      import { zarmour, zchunk } from '$src/index.ts'
      import { limitMemory } from '$test/helpers/limits.ts'
      const small = zchunk.new('abc')
      const armour = zarmour.new()
      const large = Buffer.alloc(2 ** 28)
      limitMemory('addressSpace', 2 ** 27)
      const codeOf = (call) => { try { call(); return 'no error' } catch ({ code }) { return code } }
      console.log(
        codeOf(() => zchunk.new(2 ** 30)),
        codeOf(() => zchunk.resize(small, 2 ** 30)),
        codeOf(() => zchunk.extend(small, large)),
        codeOf(() => zarmour.encode(armour, large)),
        zchunk.strdup(small),
      )`
    // Limit malloc to one arena, because each further arena would take half of the address space that is left
    // for V8
    const { stdout, stderr, code } = await runCode(program, { env: { MALLOC_ARENA_MAX: '1' } })
    assert.deepEqual([stdout, stderr, code], ['ENOMEM ENOMEM ENOMEM ENOMEM abc\n', '', 0])
  })
})
