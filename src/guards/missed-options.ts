// Refuses to turn on an essential setting that an endpoint would miss. Reconnecting instead would discard messages.

import { CzmqError } from '../common/errors.ts'
import * as zmq from '../raw/generated/constants.ts'
import { readInteger } from '../raw/io/socket-option-access.ts'
import { type Action, attachments } from '../raw/records/endpoints.ts'
import { SocketField } from '../raw/records/socket-record.ts'
import type { Pointer } from '../raw/types.ts'
import { findSetting, listSettings, turnsOn } from './essential-options.ts'
import { findArgumentName } from './option-values.ts'

/** The sockets of `czmq/v5-compat`. */
export const version5Sockets: SocketField<true> = new SocketField()

/** Returns the remedy for a socket that a constructor has attached. */
export function adviseBareSocket(action: Action): string {
  return `Create the socket without an endpoint, set its options, and ${action} last`
}

/**
 * Throws if an option would turn on an essential setting that an endpoint misses. Call it before each write.
 *
 * @param name - What the error names: the option, or a function such as `zcert.apply`.
 * @throws {@link CzmqError} `EBUSY`
 */
export function refuseMissedOption(
  socket: Pointer,
  option: number,
  value: Uint8Array | null,
  name?: string,
): void {
  const record = attachments.get(socket)
  const setting = record && findSetting(option)
  // If the context has been shut down, the write fails by itself
  if (!setting || readInteger(socket, zmq.TYPE) === null) return

  const current = listSettings(socket)
  for (const endpoint of record.endpoints.values()) endpoint.settings ??= current
  if (!turnsOn(socket, setting, value) || (version5Sockets.has(socket) && setting.isOptionalInVersion5))
    return

  for (const { address, action, settings } of record.endpoints.values()) {
    if (address.startsWith('inproc:') || settings?.includes(setting)) continue
    if (setting.mattersTo?.({ socket, action, address }) === false) continue
    const remedy = record.origin === 'constructor' ? adviseBareSocket(action) : `Set it before ${action}`
    throw new CzmqError(
      'EBUSY',
      `EBUSY: ${name ?? findArgumentName(option)} would not apply to ${address}. ${remedy}`,
      { address },
    )
  }
}
