import { C, type Pointer, readPointer, readString } from '../../../../src/index.ts'
import { printf } from '../printf.ts'

function hashLength(key: Pointer): number {
  return readString(key).length
}

function destroyText(item: Pointer<'void *'>): void {
  printf('destroy %s\n', readPointer(item))
  C.zstr_free(item)
}

export function main(): void {
  const table = C.zhashx_new()
  C.zhashx_set_key_hasher(table, hashLength)
  C.zhashx_set_key_comparator(table, C.strcmp)
  C.zhashx_set_duplicator(table, C.strdup)
  C.zhashx_set_destructor(table, destroyText)
  C.zhashx_insert(table, 'one', '1')
  C.zhashx_insert(table, 'two', '2')
  C.zhashx_insert(table, 'three', '3')
  C.zhashx_update(table, 'two', 'II')
  printf('renamed %d\n', C.zhashx_rename(table, 'one', 'first'))
  const copy = C.zhashx_dup(table) as Pointer<'zhashx_t'>
  const values = C.zhashx_values(table)
  C.zhashx_destroy([table])
  printf('first is %s\n', C.zhashx_lookup(copy, 'first'))
  C.zlistx_add_end(values, 'added')
  C.zlistx_destroy([values])
  C.zhashx_destroy([copy])
}
