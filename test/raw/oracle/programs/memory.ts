import { C, type Pointer, zmq } from '../../../../src/index.ts'
import { printf } from '../printf.ts'

function visit(item: Pointer<'zconfig_t'>, arg: Pointer | null, level: number): number {
  printf('%s %d %s\n', arg, level, C.zconfig_name(item))
  return 1
}

function tick(id: number, arg: Pointer | null): void {
  printf('tick %d %s\n', id, arg)
}

export function main(): void {
  const text = C.malloc(6) as Pointer
  C.memcpy(text, 'hello', 6)
  const message = Buffer.alloc(zmq.MSG_T_SIZE)
  C.zmq_msg_init_data(message, text, 6, C.free, null)
  C.memcpy(C.zmq_msg_data(message), 'J', 1)
  const copy = Buffer.alloc(6)
  C.memcpy(copy, C.zmq_msg_data(message), C.zmq_msg_size(message))
  printf('%s, equal %d\n', copy, C.strcmp(copy, text) === 0)
  const root = C.zconfig_new('root', null)
  C.zconfig_put(root, 'server/name', text)
  printf('visited %d\n', C.zconfig_execute(root, visit, copy))
  printf('%s\n', C.zconfig_get(root, 'server/name', null))
  C.zconfig_destroy([root])
  const timers = C.zmq_timers_new()
  C.zmq_timers_add(timers, 1, tick, text)
  C.zmq_timers_cancel(timers, C.zmq_timers_add(timers, 1, tick, 'cancelled'))
  C.zclock_sleep(5)
  C.zmq_timers_execute(timers)
  C.zmq_timers_destroy([timers])
  C.zmq_msg_close(message)
  C.free(null)
}
