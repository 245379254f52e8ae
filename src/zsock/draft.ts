import { boundedText, integer } from '../common/arguments.ts'
import { failure } from '../guards/failure.ts'
import { refuseLongGroup } from '../guards/groups.ts'
import type { Zsock } from '../handles/socket-kinds.ts'
import * as zmq from '../raw/generated/constants.ts'
import { C, type CFunctions } from '../raw/index.ts'
import { createAttached } from './create.ts'
import type { Attachment } from './endpoints.ts'
import { zsockPointer } from './pointer.ts'

/** CZMQ's draft API. These functions throw `ERR_CZMQ_SYMBOL` unless libczmq was built with drafts. */

function createDraftSocket(
  name: keyof CFunctions,
  type: number,
  endpoints: string | undefined,
  otherwise: Attachment,
): Zsock {
  void C[name]
  return createAttached(type, endpoints, otherwise)
}

/**
 * Creates a SERVER socket. Endpoints without `@` or `>` are bound. The caller owns the result. Draft.
 *
 * C: `zsock_new_server`
 * @throws {@link CzmqError} `ERR_CZMQ_SYMBOL` if the library was built without drafts; otherwise as `newPub`.
 */
export function newServer(endpoints?: string): Zsock {
  return createDraftSocket('zsock_new_server', zmq.SERVER, endpoints, 'bind')
}

/**
 * Creates a CLIENT socket. Endpoints without `@` or `>` are connected. The caller owns the result. Draft.
 *
 * C: `zsock_new_client`
 * @throws As {@link newServer}.
 */
export function newClient(endpoints?: string): Zsock {
  return createDraftSocket('zsock_new_client', zmq.CLIENT, endpoints, 'connect')
}

/**
 * Creates a RADIO socket. Endpoints without `@` or `>` are bound. The caller owns the result. Draft.
 *
 * C: `zsock_new_radio`
 * @throws As {@link newServer}.
 */
export function newRadio(endpoints?: string): Zsock {
  return createDraftSocket('zsock_new_radio', zmq.RADIO, endpoints, 'bind')
}

/**
 * Creates a DISH socket. Endpoints without `@` or `>` are connected. The caller owns the result. Draft.
 *
 * C: `zsock_new_dish`
 * @throws As {@link newServer}.
 */
export function newDish(endpoints?: string): Zsock {
  return createDraftSocket('zsock_new_dish', zmq.DISH, endpoints, 'connect')
}

/**
 * Creates a GATHER socket. Endpoints without `@` or `>` are bound. The caller owns the result. Draft.
 *
 * C: `zsock_new_gather`
 * @throws As {@link newServer}.
 */
export function newGather(endpoints?: string): Zsock {
  return createDraftSocket('zsock_new_gather', zmq.GATHER, endpoints, 'bind')
}

/**
 * Creates a SCATTER socket. Endpoints without `@` or `>` are connected. The caller owns the result. Draft.
 *
 * C: `zsock_new_scatter`
 * @throws As {@link newServer}.
 */
export function newScatter(endpoints?: string): Zsock {
  return createDraftSocket('zsock_new_scatter', zmq.SCATTER, endpoints, 'connect')
}

/**
 * Would create a DGRAM socket for `udp://`, but always throws, because libzmq can abort the process with such
 * a socket. Use the class `Datagram` instead. Draft.
 *
 * C: `zsock_new_dgram`
 * @throws {@link CzmqError} `ERR_CZMQ_SYMBOL` if the library was built without drafts; otherwise `ENOTSUP`.
 */
export function newDgram(endpoints?: string): Zsock {
  return createDraftSocket('zsock_new_dgram', zmq.DGRAM, endpoints, 'bind')
}

/**
 * Joins a DISH socket to a group, so that it receives the messages that RADIO sockets send to that group.
 * Draft.
 *
 * C: `zsock_join`
 * @param group - 1 to 255 bytes of UTF-8, or at most 14 with a system's libzmq.
 * @throws {@link CzmqError} `ERR_CZMQ_SYMBOL`, `ENOTSUP` for other socket types or a longer name, `EINVAL`.
 */
export function join(self: Zsock, group: string): void {
  const pointer = zsockPointer(self)
  const checked = boundedText('group', group, 255)
  refuseLongGroup(checked)
  if (C.zsock_join(pointer, checked) === -1) throw failure('zsock_join')
}

/**
 * Leaves a group on a DISH socket. Draft.
 *
 * C: `zsock_leave`
 * @throws As {@link join}.
 */
export function leave(self: Zsock, group: string): void {
  const pointer = zsockPointer(self)
  const checked = boundedText('group', group, 255)
  if (C.zsock_leave(pointer, checked) === -1) throw failure('zsock_leave')
}

/**
 * Returns the routing id of the last message that a SERVER socket received. Draft.
 *
 * C: `zsock_routing_id`
 * @throws {@link CzmqError} `ERR_CZMQ_SYMBOL`.
 */
export function routingId(self: Zsock): number {
  const pointer = zsockPointer(self)
  return C.zsock_routing_id(pointer)
}

/**
 * Sets the routing id for the next message that a SERVER socket sends. Draft.
 *
 * C: `zsock_set_routing_id`
 * @param id - 0 to 2³²−1, as {@link routingId} returned it.
 * @throws {@link CzmqError} `ERR_CZMQ_SYMBOL`.
 */
export function setRoutingId(self: Zsock, id: number): void {
  const pointer = zsockPointer(self)
  const checked = integer('id', id, 0, 2 ** 32 - 1)
  C.zsock_set_routing_id(pointer, checked)
}

/**
 * Whether a message is ready to be received. Draft; `zpoller` works without drafts.
 *
 * C: `zsock_has_in`
 * @throws {@link CzmqError} `ERR_CZMQ_SYMBOL`.
 */
export function hasIn(self: Zsock): boolean {
  const pointer = zsockPointer(self)
  return C.zsock_has_in(pointer)
}
