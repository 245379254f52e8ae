// Checks that `SocketChannels` describes the traces that sockets publish. Nothing here runs: `tsc` is the
// test.

import type { SocketChannels, SocketTrace } from '../../../src/index.ts'
import type { ChannelName, SocketIdentity, TraceDetails } from '../../../src/sockets/io/diagnostics.ts'

type Published = {
  [Name in ChannelName as `czmq:socket:${Name}`]: TraceDetails<Name> &
    SocketIdentity &
    Pick<SocketTrace, 'socket'>
}

export const publishedIsDescribed = (traces: Published): SocketChannels => traces
export const describedIsPublished = (traces: SocketChannels): Published => traces
