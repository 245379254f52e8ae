import { spawn } from 'node:child_process'
import { C, type Pointer } from '../../../../src/index.ts'
import { printf } from '../printf.ts'

function interrupt(): number {
  process.kill(process.pid, 'SIGINT')
  printf('flags %d %d\n', C.zsys_interrupted, C.zctx_interrupted)
  return 0
}

export function main(): void {
  C.zsys_catch_interrupts()
  const input = C.zsock_new_pull(null) as Pointer<'zsock_t'>
  C.zsock_set_rcvtimeo(input, 60)
  spawn('sleep', ['0.02'])
  if (C.zstr_recv(input) === null) printf('%s\n', C.zmq_strerror(C.zmq_errno()))
  const loop = C.zloop_new()
  C.zloop_timer(loop, 1, 0, interrupt, null)
  printf('loop %d\n', C.zloop_start(loop))
  const poller = C.zpoller_new(input, null)
  printf('nothing %d\n', C.zpoller_wait(poller, -1) === null)
  printf('terminated %d\n', C.zpoller_terminated(poller))
  C.zpoller_set_nonstop(poller, 1)
  printf('nothing %d\n', C.zpoller_wait(poller, 1) === null)
  printf('expired %d\n', C.zpoller_expired(poller))
  C.zsys_interrupted = 0
  process.kill(process.pid, 'SIGTERM')
  if (C.zstr_recv(input) === null) printf('%s\n', C.zmq_strerror(C.zmq_errno()))
  printf('flag %d\n', C.zsys_interrupted)
  C.zpoller_destroy([poller])
  C.zloop_destroy([loop])
  C.zsock_destroy([input])
}
