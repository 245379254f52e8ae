import { C, type Pointer } from '../../../../src/index.ts'
import { printf } from '../printf.ts'

function echo(pipe: Pointer<'zsock_t'>, prefix: Pointer): void {
  const loop = C.zloop_new()
  C.zloop_reader(
    loop,
    pipe,
    (_loop, reader, arg) => {
      const command = C.zstr_recv(reader)
      if (command === '$TERM') return -1
      return C.zstr_sendf(reader, '%s %s', arg, command)
    },
    prefix,
  )
  C.zsock_signal(pipe, 0)
  C.zloop_start(loop)
  C.zloop_destroy([loop])
  C.memcpy(prefix, 'done', 5)
}

export function main(): void {
  const prefix = C.strdup('echo') as Pointer
  const actor: [Pointer<'zactor_t'>] = [C.zactor_new(echo, prefix)]
  printf('is an actor %d\n', C.zactor_is(actor[0]))
  C.zstr_send(actor[0], 'one')
  printf('%s\n', C.zstr_recv(actor[0]))
  C.zclock_sleep(120)
  C.zstr_send(actor[0], 'two')
  const poller = C.zpoller_new(actor[0], null)
  printf('%s\n', C.zstr_recv(C.zpoller_wait(poller, -1) as Pointer))
  C.zpoller_destroy([poller])
  C.zactor_destroy(actor)
  printf('%s %d\n', prefix, actor[0] === null)
  C.free(prefix)
}
