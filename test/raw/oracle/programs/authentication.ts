import { C, type Pointer, zmq } from '../../../../src/index.ts'
import { printf } from '../printf.ts'

function logIn(password: string): void {
  const server = C.zsock_new(zmq.PULL)
  C.zsock_set_zap_domain(server, 'global')
  C.zsock_set_plain_server(server, 1)
  const monitor = C.zactor_new(C.zmonitor, server)
  C.zstr_sendx(monitor, 'LISTEN', 'HANDSHAKE_SUCCEEDED', 'HANDSHAKE_FAILED_AUTH', null)
  C.zstr_send(monitor, 'START')
  C.zsock_wait(monitor)
  const client = C.zsock_new(zmq.PUSH)
  C.zsock_set_plain_username(client, 'admin')
  C.zsock_set_plain_password(client, password)
  C.zsock_connect(client, 'tcp://127.0.0.1:%d', C.zsock_bind(server, 'tcp://127.0.0.1:*'))
  printf('%s: %s\n', password, C.zstr_recv(monitor))
  C.zactor_destroy([monitor])
  C.zsock_destroy([client])
  C.zsock_destroy([server])
}

export function main(): void {
  const file = C.fopen('passwords', 'w') as Pointer<'FILE'>
  C.fputs('admin=secret\n', file)
  C.fclose(file)
  const auth = C.zactor_new(C.zauth, null)
  C.zstr_sendx(auth, 'PLAIN', 'passwords', null)
  printf('configured %d\n', C.zsock_wait(auth))
  logIn('secret')
  logIn('wrong')
  C.zactor_destroy([auth])
  printf('deleted %d\n', C.zsys_file_delete('passwords'))
}
