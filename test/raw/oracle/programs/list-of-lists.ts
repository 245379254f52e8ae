import { C, cast, type Pointer, readPointer } from '../../../../src/index.ts'
import { printf } from '../printf.ts'

function copyFrame(frame: Pointer<'zframe_t'>): Pointer | null {
  printf('copy %s\n', C.zframe_strdup(frame))
  return C.zframe_dup(frame)
}

function destroyFrame(item: Pointer<'void *'>): void {
  printf('destroy %s\n', C.zframe_strdup(readPointer(item) as Pointer<'zframe_t'>))
  C.zframe_destroy(item)
  printf('cleared %d\n', readPointer(item) === null)
}

function compareFrames(first: Pointer, second: Pointer): number {
  return C.strcmp(C.zframe_strdup(cast(first)), C.zframe_strdup(cast(second)))
}

export function main(): void {
  const inner = C.zlistx_new()
  C.zlistx_set_duplicator(inner, copyFrame)
  C.zlistx_set_destructor(inner, destroyFrame)
  C.zlistx_set_comparator(inner, compareFrames)
  const frame = C.zframe_from('b')
  C.zlistx_add_end(inner, frame)
  C.zframe_reset(frame, 'a', 1)
  C.zlistx_add_end(inner, frame)
  const outer = C.zlistx_new()
  C.zlistx_set_duplicator(outer, C.zlistx_dup)
  C.zlistx_set_destructor(outer, C.zlistx_destroy)
  C.zlistx_add_end(outer, inner)
  C.zlistx_destroy([inner])
  const copy = cast<'zlistx_t'>(C.zlistx_first(outer) as Pointer)
  C.zlistx_sort(copy)
  printf('found %d\n', C.zlistx_handle_item(C.zlistx_find(copy, frame)) === C.zlistx_first(copy))
  C.zframe_reset(frame, 'c', 1)
  printf('missing %d\n', C.zlistx_handle_item(C.zlistx_find(copy, frame)) === null)
  C.zlistx_destroy([outer])
  C.zframe_destroy([frame])
}
