import { C, type Pointer } from '../../../../src/index.ts'
import { printf } from '../printf.ts'

function freeLoudly(item: Pointer | null): void {
  printf('loudly %s\n', item)
  C.free(item)
}

function freeQuietly(item: Pointer | null): void {
  printf('quietly %s\n', item)
  C.free(item)
}

export function main(): void {
  const table = C.zhash_new()
  C.zhash_insert(table, 'constant', 'never freed')
  C.zhash_insert(table, 'a', C.strdup('first'))
  C.zhash_freefn(table, 'a', freeLoudly)
  C.zhash_insert(table, 'b', C.strdup('second'))
  C.zhash_freefn(table, 'b', freeQuietly)
  C.zhash_insert(table, 'c', C.strdup('third'))
  C.zhash_freefn(table, 'c', C.free)
  printf('duplicate %d\n', C.zhash_insert(table, 'a', 'refused'))
  C.zhash_update(table, 'a', C.strdup('updated'))
  C.zhash_rename(table, 'a', 'renamed')
  C.zhash_update(table, 'b', C.strdup('replaced'))
  C.zhash_freefn(table, 'b', freeLoudly)
  const packed = C.zhash_pack(table) as Pointer<'zframe_t'>
  const unpacked = C.zhash_unpack(packed) as Pointer<'zhash_t'>
  C.zhash_delete(table, 'renamed')
  C.zhash_destroy([table])
  C.zhash_update(unpacked, 'c', 'copied')
  for (let item = C.zhash_first(unpacked); item; item = C.zhash_next(unpacked))
    printf('%s=%s\n', C.zhash_cursor(unpacked), item)
  C.zhash_destroy([unpacked])
  C.zframe_destroy([packed])
}
