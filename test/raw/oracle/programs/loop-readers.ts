import { C, type Pointer, type PollItem, zmq } from '../../../../src/index.ts'
import { printf } from '../printf.ts'

function onTicket(_loop: Pointer<'zloop_t'>, id: number, arg: Pointer | null): number {
  printf('ticket %d %s\n', id, arg)
  return -1
}

function onItem(loop: Pointer<'zloop_t'>, item: PollItem): number {
  printf('poller %d %s\n', item.revents, C.zstr_recv(item.socket as Pointer))
  C.zloop_poller_end(loop, item)
  C.zloop_ticket_delete(loop, C.zloop_ticket(loop, onTicket, 'deleted'))
  C.zloop_ticket(loop, onTicket, 'due')
  return 0
}

function onReader(loop: Pointer<'zloop_t'>, reader: Pointer<'zsock_t'>, arg: Pointer | null): number {
  printf('reader %s\n', C.zstr_recv(reader))
  C.zloop_reader_end(loop, reader)
  const item = { socket: C.zsock_resolve(reader), events: zmq.POLLIN, revents: 0 }
  C.zloop_poller(loop, item, onItem, null)
  return C.zstr_send(arg as Pointer, 'second')
}

export function main(): void {
  const input = C.zsock_new_pull('inproc://loop-readers') as Pointer<'zsock_t'>
  const output = C.zsock_new_push('inproc://loop-readers') as Pointer<'zsock_t'>
  const loop = C.zloop_new()
  C.zloop_set_ticket_delay(loop, 1)
  C.zloop_set_verbose(loop, 0)
  C.zloop_reader(loop, input, onReader, output)
  C.zstr_send(output, 'first')
  printf('result %d\n', C.zloop_start(loop))
  C.zloop_destroy([loop])
  C.zsock_destroy([input])
  C.zsock_destroy([output])
}
