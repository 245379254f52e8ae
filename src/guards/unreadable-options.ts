import { SocketField } from '../raw/records/socket-record.ts'
import type { Pointer } from '../raw/types.ts'

/** Remembers the options of each socket that libzmq cannot report. */

type UnreadableOption = 'tcpAcceptFilter' | 'probeRouter' | 'emptyZapDomain'

const optionsBySocket = new SocketField<Set<UnreadableOption>>()

/** Whether the program has turned an option on. */
export function hasOption(socket: Pointer, option: UnreadableOption): boolean {
  return optionsBySocket.get(socket)?.has(option) === true
}

export function noteOptionOn(socket: Pointer, option: UnreadableOption): void {
  optionsBySocket.getOrInsertComputed(socket, () => new Set()).add(option)
}

export function noteOptionOff(socket: Pointer, option: UnreadableOption): void {
  optionsBySocket.get(socket)?.delete(option)
}
