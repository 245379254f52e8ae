import { C, type Pointer, type Ref, readBytes } from '../../../../src/index.ts'
import { printf } from '../printf.ts'

const ZFRAME_REUSE = 2

export function main(): void {
  const output = C.zsock_new_push(null) as Pointer<'zsock_t'>
  C.zsock_set_sndtimeo(output, 1)
  const message: [Pointer<'zmsg_t'>] = [C.zmsg_new()]
  const frame: [Pointer<'zframe_t'>] = [C.zframe_new('body', 4)]
  C.zmsg_append(message[0], frame)
  printf('frame taken %d\n', frame[0] === null)
  C.zmsg_addmem(message[0], 'a\0b', 3)
  C.zmsg_wrap(message[0], C.zframe_from('address'))
  printf('without a peer %d\n', C.zmsg_send(message, output))
  printf('kept %d frames\n', C.zmsg_size(message[0]))
  const input = C.zsock_new_pull('inproc://messages') as Pointer<'zsock_t'>
  C.zsock_connect(output, 'inproc://%s', 'messages')
  printf('with a peer %d\n', C.zmsg_send(message, output))
  printf('message taken %d\n', message[0] === null)
  printf('NULL is sent %d\n', C.zmsg_send(message, output))
  const received = C.zmsg_recv(input) as Pointer<'zmsg_t'>
  frame[0] = C.zmsg_unwrap(received) as Pointer<'zframe_t'>
  printf('reused %d\n', C.zframe_send(frame, output, ZFRAME_REUSE))
  printf('%s, %s\n', C.zframe_strdup(frame[0]), C.zstr_recv(input))
  C.zframe_destroy(frame)
  printf(
    'last byte %c\n',
    readBytes(C.zframe_data(C.zmsg_last(received) as Pointer<'zframe_t'>), 3).readUInt8(2),
  )
  C.zsock_send(output, 'bm', 'bytes', 5, received)
  C.zmsg_destroy([received])
  const [first, second]: [Ref<string>, Ref<string>] = [[null], [null]]
  printf('%d parts\n', C.zstr_recvx(input, first, second, null))
  printf('%s %s\n', first[0] ?? null, second[0] ?? null)
  C.zsock_destroy([input])
  C.zsock_destroy([output])
}
