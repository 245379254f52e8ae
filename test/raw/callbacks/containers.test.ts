import assert from 'node:assert/strict'
import { C, cast, type Pointer, readPointer, readString } from '../../../src/index.ts'
import { runCode } from '../../helpers/child.ts'

const MORE_THAN_TRAMPOLINES = 9000

function inHandler(work: () => void): void {
  const loop = C.zloop_new()
  const handler = () => {
    work()
    return -1
  }
  C.zloop_timer(loop, 0, 1, handler, null)
  C.zloop_start(loop)
  C.zloop_destroy([loop])
}

function textsOf(list: Pointer<'zlistx_t'>): string[] {
  const texts = []
  for (let item = C.zlistx_first(list); item; item = C.zlistx_next(list)) texts.push(readString(item))
  return texts
}

/** Returns a duplicator that copies strings, and throws for one of them. */
function copyExcept(refused: () => string): (item: Pointer) => Pointer | null {
  return (item) => {
    if (readString(item) === refused()) throw new Error('not copied')
    return C.strdup(item)
  }
}

function recordIn(destroyed: (string | null)[]): (item: Pointer<'void *'>) => void {
  return (item) => {
    destroyed.push(readString(readPointer(item)))
    C.zstr_free(item)
  }
}

describe('container callbacks:', () => {
  it("can outnumber koffi's trampolines, and outlive the handler that registered them", () => {
    const table = C.zhash_new()
    const lists = Array.from({ length: MORE_THAN_TRAMPOLINES }, () => C.zlistx_new())
    let sum = 0
    inHandler(() =>
      lists.forEach((list, index) => {
        const add = () => {
          sum += index
        }
        C.zlistx_set_destructor(list, () => add())
        C.zlistx_add_end(list, list)
        C.zhash_insert(table, String(index), list)
        C.zhash_freefn(table, String(index), add)
      }),
    )
    C.zhash_destroy([table])
    for (const each of lists) C.zlistx_destroy([each])
    assert.equal(sum, MORE_THAN_TRAMPOLINES * (MORE_THAN_TRAMPOLINES - 1))
  })

  it('zhash_freefn sets a separate function for each key, even for the same item', () => {
    const table = C.zhash_new()
    const calls: string[] = []
    for (const key of ['a', 'b']) {
      C.zhash_insert(table, key, table)
      C.zhash_freefn(table, key, () => calls.push(key))
    }
    C.zhash_delete(table, 'b')
    C.zhash_destroy([table])
    assert.deepEqual(calls, ['b', 'a'])
  })

  it('zlist_freefn still frees the remaining items after many pops', () => {
    const queue = C.zlist_new()
    const freed: number[] = []
    for (let index = 1; index <= 300; index++) {
      C.zlist_append(queue, BigInt(index) as Pointer)
      C.zlist_freefn(queue, BigInt(index) as Pointer, () => freed.push(index), true)
      if (index > 3) C.zlist_pop(queue)
    }
    C.zlist_destroy([queue])
    assert.deepEqual(freed, [298, 299, 300])
  })

  it('zlist_sort accepts fractional and large comparator results, and throws for non-numbers', () => {
    const list = C.zlist_new()
    for (const each of ['2', '3', '1']) C.zlist_append(list, each)
    const difference = (a: Pointer, b: Pointer) => Number(readString(a)) - Number(readString(b))
    C.zlist_sort(list, (a, b) => difference(a, b) / 10)
    assert.equal(readString(C.zlist_first(list)), '1')
    C.zlist_sort(list, (a, b) => BigInt(difference(b, a)) << 32n)
    assert.equal(readString(C.zlist_first(list)), '3')
    assert.throws(() => C.zlist_sort(list, () => 'less' as never), { code: 'ERR_INVALID_RETURN_VALUE' })
    C.zlist_destroy([list])
  })

  it('a zlistx is unchanged if its duplicator throws or returns nothing', () => {
    const list = C.zlistx_new()
    const destroyed: string[] = []
    let refused = 'c'
    C.zlistx_set_duplicator(
      list,
      copyExcept(() => refused),
    )
    C.zlistx_set_destructor(list, recordIn(destroyed))
    for (const each of ['a', 'b']) C.zlistx_add_end(list, each)
    assert.throws(() => C.zlistx_add_start(list, 'c'), /not copied/)
    assert.throws(() => C.zlistx_insert(list, 'c', true), /not copied/)
    refused = 'b'
    assert.throws(() => C.zlistx_dup(list), /not copied/)
    C.zlistx_set_duplicator(list, () => null)
    assert.throws(() => C.zlistx_add_end(list, 'd'), { code: 'ERR_INVALID_RETURN_VALUE' })
    assert.deepEqual({ texts: textsOf(list), destroyed }, { texts: ['a', 'b'], destroyed: ['a'] })
    C.zlistx_destroy([list])
  })

  it('a zhashx gains no entry if a duplicator throws', () => {
    const table = C.zhashx_new()
    const destroyed: string[] = []
    let refused = 'refused'
    C.zhashx_set_key_duplicator(
      table,
      copyExcept(() => refused),
    )
    C.zhashx_set_duplicator(
      table,
      copyExcept(() => refused),
    )
    C.zhashx_set_destructor(table, recordIn(destroyed))
    C.zhashx_insert(table, 'key', 'item')
    assert.throws(() => C.zhashx_insert(table, 'refused', 'other'), /not copied/)
    assert.throws(() => C.zhashx_insert(table, 'other', 'refused'), /not copied/)
    for (refused of ['key', 'item']) assert.throws(() => C.zhashx_dup(table), /not copied/)
    assert.throws(() => C.zhashx_values(table), /not copied/)
    assert.equal(C.zhashx_size(table), 1)
    C.zhashx_destroy([table])
    assert.deepEqual(destroyed, ['item'])
  })

  it('C.zctx_destroy, which is implemented in JavaScript, works as a destructor', () => {
    const list = C.zlistx_new()
    const context = C.zctx_new()
    C.zlistx_set_destructor(list, C.zctx_destroy)
    C.zlistx_add_end(list, context)
    C.zlistx_destroy([list])
    assert.throws(() => C.zctx_underlying(context))
  })

  it("wrapping a destructor's argument in an array throws", () => {
    const list = C.zlistx_new()
    const frame = C.zframe_from('item')
    C.zlistx_set_destructor(list, (item) => C.zframe_destroy([cast<'zframe_t'>(item)]))
    C.zlistx_add_end(list, frame)
    assert.throws(() => C.zlistx_destroy([list]), /not an array/)
    C.zframe_destroy([frame])
  })
})

describe('strings in containers', () => {
  it('work as zhashx keys, as do buffers without a NUL terminator', () => {
    const table = C.zhashx_new()
    C.zhashx_insert(table, Buffer.from('keys').subarray(0, 3), 'item')
    assert.equal(readString(C.zhashx_lookup(table, 'key')), 'item')
    assert.equal(readString(C.zhashx_lookup(table, Buffer.from('key!').subarray(0, 3))), 'item')
    C.zhashx_destroy([table])
  })

  it('stay valid as zhashx keys when the key duplicator is null', () => {
    const table = C.zhashx_new()
    C.zhashx_set_key_duplicator(table, null)
    C.zhashx_set_key_destructor(table, null)
    for (let index = 0; index < 100; index++) C.zhashx_insert(table, `key ${index}`, `item ${index}`)
    for (let index = 0; index < 100; index++)
      assert.equal(readString(C.zhashx_lookup(table, `key ${index}`)), `item ${index}`)
    C.zhashx_destroy([table])
  })

  it('are copied for a container that frees its items', () => {
    const list = C.zlistx_new()
    C.zlistx_set_destructor(list, C.zstr_free)
    for (const each of ['same', 'same']) C.zlistx_add_end(list, each)
    assert.notEqual(C.zlistx_first(list), C.zlistx_next(list))
    assert.deepEqual(textsOf(list), ['same', 'same'])
    C.zlistx_destroy([list])
  })

  it('cause one warning if uncopied strings retain much memory, and none with autofree', async () => {
    const { stderr } = await runCode(`
      import { writeSync } from 'node:fs'
      import { C } from '$src/index.ts'
      const [copying, keeping] = [C.zhash_new(), C.zhash_new()]
      C.zhash_autofree(copying)
      for (const table of [copying, keeping]) {
        for (let index = 0; index < 20; index++) C.zhash_update(table, 'key', String(index).padEnd(1e6))
        writeSync(2, 'done\\n')
      }`)
    assert.match(stderr, /^done\nczmq: strings whose addresses C has kept .*\ndone\n$/)
  })

  it('cannot have C.free as their zhash_freefn unless they were copied', () => {
    const table = C.zhash_new()
    C.zhash_insert(table, 'key', 'constant')
    assert.throws(() => C.zhash_freefn(table, 'key', C.free), /C\.strdup/)
    C.zhash_destroy([table])
  })
})

describe('C.free', () => {
  it('refuses a string constant that a container has stored', () => {
    const list = C.zlist_new()
    C.zlist_append(list, 'constant')
    assert.throws(() => C.free(C.zlist_pop(list)), {
      code: 'ERR_INVALID_ARG_VALUE',
      message: /string constant/,
    })
    C.zlist_destroy([list])
  })
})
