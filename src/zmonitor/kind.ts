import type { Kind } from '../handles/handle.ts'
import { globalZctx } from '../handles/socket-kinds.ts'
import { C } from '../raw/index.ts'
import { closeCzmqSocket } from '../raw/threads/worker-cleanup.ts'
import { cast } from '../raw/types.ts'

export const zmonitorKind: Kind<'zmonitor'> = {
  name: 'zmonitor',
  destroyedOnCollection: true,
  destroyedAtExit: true,
  socket: (pointer) => pointer,
  release: (pointer, _reason, context) => {
    if (context === null || context === globalZctx()) closeCzmqSocket(pointer)
    else C.zsocket_destroy(cast<'zctx_t'>(context), pointer)
  },
}
