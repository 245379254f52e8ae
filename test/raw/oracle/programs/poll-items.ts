import { C, zmq } from '../../../../src/index.ts'
import { printf } from '../printf.ts'

export function main(): void {
  const context = C.zmq_ctx_new()
  const server = C.zmq_socket(context, zmq.ROUTER)
  const client = C.zmq_socket(context, zmq.DEALER)
  C.zmq_setsockopt(client, zmq.IDENTITY, 'client', 7)
  C.zmq_bind(server, 'inproc://poll')
  C.zmq_connect(client, 'inproc://poll')
  const input = { socket: server, fd: 0, events: zmq.POLLIN, revents: 0 }
  const output = { socket: client, fd: 0, events: zmq.POLLOUT, revents: 0 }
  printf('without items %d\n', C.zmq_poll(null, 0, 1))
  printf('first only %d\n', C.zmq_poll([input, output], 1, 1))
  C.zmq_send(client, 'Hello', 5, zmq.SNDMORE)
  C.zmq_send_const(client, 'World', 5, 0)
  printf('ready %d\n', C.zmq_poll([input, output], 2, -1))
  printf('revents %d %d\n', input.revents, output.revents)
  const identity = Buffer.alloc(16)
  printf('size %d\n', C.zmq_recv(server, identity, 16, 0))
  printf('identity %s\n', identity)
  const part = Buffer.alloc(zmq.MSG_T_SIZE)
  C.zmq_msg_init(part)
  while (C.zmq_msg_recv(part, server, zmq.DONTWAIT) !== -1)
    printf('%.5s, more %d\n', C.zmq_msg_data(part), C.zmq_msg_more(part))
  printf('%s\n', C.zmq_strerror(C.zmq_errno()))
  C.zmq_msg_close(part)
  C.zmq_close(server)
  C.zmq_close(client)
  printf('terminated %d\n', C.zmq_ctx_term(context))
}
