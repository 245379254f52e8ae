import type { Pointer } from '../raw/types.ts'

/** Remembers the options of each socket that libzmq cannot report. */

type UnreadableOption = 'tcpAcceptFilter' | 'probeRouter' | 'emptyZapDomain'

const optionsBySocket = new Map<Pointer, Set<UnreadableOption>>()

/** Whether the program has turned an option on. */
export function hasOption(socket: Pointer, option: UnreadableOption): boolean {
  return optionsBySocket.get(socket)?.has(option) === true
}

export function noteOptionOn(socket: Pointer, option: UnreadableOption): void {
  optionsBySocket.set(socket, (optionsBySocket.get(socket) ?? new Set()).add(option))
}

export function noteOptionOff(socket: Pointer, option: UnreadableOption): void {
  optionsBySocket.get(socket)?.delete(option)
}

/** Call this for each new socket, which may have the same pointer as a closed one. */
export function forgetOptionsOf(socket: Pointer): void {
  optionsBySocket.delete(socket)
}
