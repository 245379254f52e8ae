// Only compiled: the parameters of tasks and handlers are inferred from `args` and `arg`.

import { C, type Zctx, zactor, zloop, zstr, zthread } from '../../../src/index.ts'

export function inferTaskParameters(context: Zctx): void {
  const url = new URL('tasks.js#task', import.meta.url)
  zactor.new((pipe, { name }) => zstr.send(pipe, name), { name: 'text' })
  zthread.fork(context, (count, _context, pipe) => zstr.send(pipe, count.toFixed()), 1)
  zthread.new(url)
  C.zactor_new((pipe, count) => C.zsock_signal(pipe, count), 0)
  C.zactor_new(url, null)
  C.zactor_new(C.zproxy, null)
  C.zthread_fork(C.zctx_new(), (text, ctx, pipe) => C.zstr_send(C.zsocket_new(ctx, 0) ?? pipe, text), 'text')
  C.zthread_new((text) => text.length, 'text')
  zloop.timer(zloop.new(), 1, 1, (_loop, _id, text) => text.length, 'text')
  // @ts-expect-error: a task of the namespaces gets a handle, not a pointer
  zactor.new((pipe) => C.zsock_signal(pipe, 0))
  // @ts-expect-error: args does not fit the task
  zthread.new((text: string) => text, 1)
}
