import { C, type Pointer } from '../../../../src/index.ts'
import { printf } from '../printf.ts'

function stop(_loop: Pointer<'zloop_t'>, id: number, arg: Pointer | null): number {
  printf('stop %d %s\n', id, arg)
  return -1
}

function countDown(loop: Pointer<'zloop_t'>, id: number, arg: Pointer | null): number {
  const left = Number(arg)
  if (left % 5000 === 0) printf('timer %d, %d left\n', id, left)
  C.zloop_timer_end(loop, id)
  C.zloop_timer(loop, 0, 1, left > 1 ? countDown : stop, left > 1 ? (BigInt(left - 1) as Pointer) : 'at last')
  return 0
}

function report(_loop: Pointer<'zloop_t'>, id: number, arg: Pointer | null): number {
  printf('report %d %s\n', id, arg)
  return true as never
}

export function main(): void {
  const loop = C.zloop_new()
  C.zloop_timer_end(loop, C.zloop_timer(loop, 0, 1, report, 'ended before the start'))
  C.zloop_timer(loop, 0, 2, report, 'twice')
  C.zloop_timer(loop, 0, 1, countDown, 10000n as Pointer)
  printf('result %d\n', C.zloop_start(loop))
  C.zloop_set_max_timers(loop, 1)
  C.zloop_timer(loop, 0, 1, stop, 'in the second run')
  printf('above the limit %d\n', C.zloop_timer(loop, 0, 1, report, 'never'))
  printf('again %d\n', C.zloop_start(loop))
  C.zloop_destroy([loop])
}
