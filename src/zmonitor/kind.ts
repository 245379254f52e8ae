import { endOwnMonitor } from '../endpoints/handshake-watch.ts'
import type { Source } from '../endpoints/monitors.ts'
import type { Kind } from '../handles/handle.ts'
import { SocketField } from '../raw/records/socket-record.ts'

/** The socket that each monitor reports on, by the monitor's pointer. */
export const sources: SocketField<Source> = new SocketField()

export const zmonitorKind: Kind<'zmonitor'> = {
  name: 'zmonitor',
  destroyedOnCollection: true,
  destroyedAtExit: true,
  socket: (pointer) => pointer,
  release: (pointer) => {
    const source = sources.get(pointer)
    if (source) endOwnMonitor(source, pointer, 0)
  },
}
