import assert from 'node:assert/strict'
import { join } from 'node:path'
import { C, type Pointer, readBytes, readPointer, readString } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'
import { temporaryFolder } from '../helpers/folder.ts'

const WRONG_TYPE = { name: 'TypeError', code: 'ERR_INVALID_ARG_TYPE' }
const OUT_OF_RANGE = { name: 'RangeError', code: 'ERR_OUT_OF_RANGE' }

describe('C memory', () => {
  it('can be read with readBytes (as a copy), readString and readPointer', () => {
    const text = C.strdup('é1') as Pointer
    const cell = C.malloc(8) as Pointer
    C.memcpy(cell, new Uint8Array(BigUint64Array.of(text).buffer), 8)
    const bytes = readBytes(text, 4n)
    C.memcpy(text, 'ab', 2)
    assert.deepEqual([...bytes], [0xc3, 0xa9, 0x31, 0])
    assert.equal(readString(readPointer(cell)), 'ab1')
    C.memcpy(cell, Buffer.alloc(8), 8)
    assert.equal(readString(readPointer(cell)), null)
    assert.equal(readBytes(null, 0).length, 0)
    for (const each of [text, cell]) C.free(each)
  })

  it('is not read at an invalid address, or with an invalid size', () => {
    const text = C.strdup('') as Pointer
    for (const wrong of [0n, 5, 'text', undefined, Buffer.alloc(8)] as never[]) {
      assert.throws(() => readBytes(wrong, 1), WRONG_TYPE)
      assert.throws(() => readString(wrong), WRONG_TYPE)
      assert.throws(() => readPointer(wrong), WRONG_TYPE)
    }
    assert.throws(() => readBytes(null, 1), WRONG_TYPE)
    assert.throws(() => readBytes(text, '1' as never), WRONG_TYPE)
    for (const size of [-1, 0.5, Number.NaN, 2n ** 60n])
      assert.throws(() => readBytes(text, size), OUT_OF_RANGE)
    C.free(text)
  })

  it('is not read or written past the end of a buffer or a string', () => {
    assert.throws(() => C.memcpy(Buffer.alloc(2), 'abc', 3), OUT_OF_RANGE)
    assert.throws(() => C.memcpy(Buffer.alloc(9), 'abc', 5), OUT_OF_RANGE)
    assert.throws(() => C.memcpy('abc' as never, 'abc', 3), WRONG_TYPE)
    assert.throws(() => C.zframe_new('abc', 5), OUT_OF_RANGE)
    assert.throws(() => C.strdup(Buffer.from('abc')), /contains a NUL/)
    assert.throws(() => C.strdup(5n as Pointer), WRONG_TYPE)
  })
})

describe('the parameters of raw C functions', () => {
  it('accept null wherever CZMQ accepts NULL', () => {
    const copying = ['zchunk', 'zdir_patch', 'zfile', 'zhash', 'zhashx', 'zlist', 'zlistx', 'zuuid'] as const
    for (const name of copying) assert.equal(C[`${name}_dup`](null), null, name)
    for (const type of ['pub', 'req', 'rep', 'dealer', 'router', 'xpub', 'xsub', 'pair', 'stream'] as const) {
      const socket = C[`zsock_new_${type}`](null)
      assert.ok(socket, type)
      C.zsock_destroy([socket])
    }
  })

  it('of type bool accept 0 and 1, but no other number', () => {
    const armour = C.zarmour_new()
    for (const flag of [0, 1] as const) {
      C.zarmour_set_pad(armour, flag)
      assert.equal(C.zarmour_pad(armour), flag === 1)
    }
    assert.throws(() => C.zarmour_set_pad(armour, 2 as never), WRONG_TYPE)
    C.zarmour_destroy([armour])
  })

  it('are refused for a poll item without a socket or an fd', () => {
    assert.throws(() => C.zmq_poll([{ socket: null, events: 1, revents: 0 }], 1, 0), /a socket or an fd/)
  })
})

describe('the libc bindings', () => {
  it('memcmp, memset and strlen work, and refuse sizes beyond the buffer', () => {
    const bytes = Buffer.alloc(4)
    C.memset(bytes, 0x61, 3)
    assert.deepEqual(
      [C.strlen(bytes), C.memcmp(bytes, 'aaa', 4), Math.sign(C.memcmp('ab', bytes, 2))],
      [3, 0, 1],
    )
    assert.throws(() => C.memset(bytes, 0, 5), { code: 'ERR_OUT_OF_RANGE' })
    assert.throws(() => C.memcmp('a', bytes, 3), { code: 'ERR_OUT_OF_RANGE' })
    assert.throws(() => C.memcmp(bytes, 'a', 3), { code: 'ERR_OUT_OF_RANGE' })
  })

  it('fwrite, fseek and fread work, and refuse sizes beyond the buffer', () => {
    const folder = temporaryFolder()
    const file = C.fopen(join(folder, 'data'), 'w+b') as Pointer<'FILE'>
    try {
      const bytes = Buffer.alloc(4)
      assert.deepEqual(
        [C.fwrite('abcdef', 2, 3, file), C.fseek(file, -3, 2), C.fread(bytes, 1, 4, file)],
        [3, 0, 3],
      )
      assert.equal(bytes.toString(), 'def\0')
      assert.throws(() => C.fread(bytes, 2, 3, file), { code: 'ERR_OUT_OF_RANGE' })
      assert.throws(() => C.fwrite(bytes, 1, 5, file), { code: 'ERR_OUT_OF_RANGE' })
    } finally {
      C.fclose(file)
    }
  })
})

describe('the error for an invalid array argument', () => {
  it('names the invalid element', () => {
    assert.throws(() => C.zstr_free(['text' as never]), /"string_p\[0\]".*need not be freed/)
    assert.throws(() => C.zmq_poll([{ fd: 0 } as never], 1, 0), /"items\[0\]"/)
  })
})

describe('the functions that CZMQ 4 has removed', () => {
  it('zhash_foreach stops at the first non-zero result, and lets the callback delete the current item', () => {
    const table = C.zhash_new()
    for (const key of ['a', 'b', 'c']) C.zhash_insert(table, key, key.toUpperCase())
    const seen: string[] = []
    assert.equal(
      C.zhash_foreach(table, (key) => (key === 'b' ? 7 : 0), null),
      7,
    )
    const visit = (key: string, item: Pointer | null, argument: Pointer | null) => {
      seen.push(`${key}${readString(argument)}${readString(item)}`)
      C.zhash_delete(table, key)
    }
    assert.equal(C.zhash_foreach(table, visit, '='), 0)
    assert.deepEqual(seen.sort(), ['a=A', 'b=B', 'c=C'])
    C.zhash_destroy([table])
  })

  it('zmsg_dump writes to stderr', async () => {
    const { stdout, stderr } = await runCode(`
      import { C } from '$src/index.ts'
      const message = C.zmsg_new()
      C.zmsg_addstr(message, 'Hello')
      C.zmsg_dump(message)
      C.zmsg_dump(null)`)
    assert.equal(stdout, '')
    assert.match(stderr, /^-+\n\[005\] Hello\nNULL\n$/)
  })
})
