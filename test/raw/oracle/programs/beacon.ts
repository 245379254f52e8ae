import { C, type Pointer } from '../../../../src/index.ts'
import { printf } from '../printf.ts'

export function main(): void {
  const speaker = C.zactor_new(C.zbeacon, null)
  C.zsock_send(speaker, 'si', 'CONFIGURE', 9999)
  const address = C.zstr_recv(speaker)
  const listener = C.zactor_new(C.zbeacon, null)
  C.zsock_send(listener, 'si', 'CONFIGURE', 9999)
  printf('same address %d\n', C.zstr_recv(listener) === address)
  C.zsock_send(listener, 'sb', 'SUBSCRIBE', 'NODE', 4)
  C.zsock_send(speaker, 'sbi', 'PUBLISH', 'NODE/1', 6, 10)
  printf('from the speaker %d\n', C.zstr_recv(listener) === address)
  const content = C.zframe_recv(listener) as Pointer<'zframe_t'>
  printf('%s\n', C.zframe_strdup(content))
  C.zframe_destroy([content])
  C.zactor_destroy([speaker])
  C.zactor_destroy([listener])
}
