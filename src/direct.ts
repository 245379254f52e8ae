/**
 * `czmq/direct`: TCP and IPC sockets that speak ZMTP without libzmq's I/O thread, on Linux, and the
 * joining of messages in libzmq.
 *
 * **Internal.** This entry exists for `@czmq/remote`, which requires the same version of czmq. It may change
 * in any release.
 *
 * @packageDocumentation
 */

export { Connection, type ConnectionEvents, type Peer } from './direct/connection.ts'
export { type Endpoint, localEndpoints, remoteEndpoint } from './direct/endpoint.ts'
export { enableJoining } from './direct/joining.ts'
export { Listener } from './direct/listener.ts'
export { connect, type DirectOptions, isAvailable, listen, TICK } from './direct/open.ts'
export { ProtocolError } from './direct/zmtp/handshake.ts'
