import { C, type Pointer } from '../../../../src/index.ts'
import { printf } from '../printf.ts'

export function main(): void {
  const first = C.zsock_new_pull(null) as Pointer<'zsock_t'>
  const second = C.zsock_new_pull('inproc://poller-2') as Pointer<'zsock_t'>
  C.zsock_attach(first, 'inproc://poller-1', 1)
  const sender = C.zsock_new_push('inproc://poller-1,inproc://poller-2') as Pointer<'zsock_t'>
  const poller = C.zpoller_new(second, null)
  printf('empty %d\n', C.zpoller_wait(poller, 1) === null)
  printf('expired %d, terminated %d\n', C.zpoller_expired(poller), C.zpoller_terminated(poller))
  C.zpoller_add(poller, first)
  C.zstr_send(sender, 'one')
  C.zstr_send(sender, null)
  for (let count = 0; count < 2; count++) {
    const reader = C.zpoller_wait(poller, -1) as Pointer
    printf("first %d: '%s'\n", reader === first, C.zstr_recv(reader))
    printf('removed %d\n', C.zpoller_remove(poller, reader))
  }
  printf('removed again %d\n', C.zpoller_remove(poller, first))
  C.zpoller_destroy([poller])
  C.zsock_destroy([first])
  C.zsock_destroy([second])
  C.zsock_destroy([sender])
}
