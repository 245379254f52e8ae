import { C, type Pointer, readString } from '../../../../src/index.ts'
import { printf } from '../printf.ts'

function byLength(first: Pointer, second: Pointer): number {
  return readString(first).length - readString(second).length
}

function freeWord(word: Pointer | null): void {
  printf('free %s\n', word)
  C.free(word)
}

function printList(list: Pointer<'zlist_t'>): void {
  for (let word = C.zlist_first(list); word; word = C.zlist_next(list)) printf('%s ', word)
  printf('(%d)\n', C.zlist_size(list))
}

export function main(): void {
  const words = C.zlist_new()
  C.zlist_append(words, 'three')
  C.zlist_append(words, 'eleven')
  C.zlist_push(words, 'six')
  C.zlist_push(words, 'removed')
  C.zlist_remove(words, 'removed')
  printf('exists %d %d\n', C.zlist_exists(words, 'six'), C.zlist_exists(words, 'ten'))
  C.zlist_sort(words, C.strcmp)
  printList(words)
  C.zlist_comparefn(words, byLength)
  const copy = C.zlist_dup(words) as Pointer<'zlist_t'>
  C.zlist_destroy([words])
  C.zlist_sort(copy, null)
  C.zlist_append(copy, C.strdup('four'))
  C.zlist_freefn(copy, C.zlist_tail(copy), freeWord, 1)
  printList(copy)
  const owner = C.zlist_new()
  C.zlist_autofree(owner)
  C.zlist_append(owner, 'copied')
  freeWord(C.zlist_pop(owner))
  C.zlist_destroy([owner])
  C.zlist_destroy([copy])
  printf('copy of NULL %d\n', C.zlist_dup(null) === null)
}
