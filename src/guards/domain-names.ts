import type { Pointer } from '../raw/types.ts'

/** Reads and writes the `zapDomain` of a `curveServer` socket, as the program sees it. */
export interface DomainName {
  read(): string
  write(name: string): void
}

/**
 * The visible ZAP domain name of each socket set up by `curveServer`. The ZAP domain option reads and writes
 * this name. The real domain in libzmq is private and must never change, because it identifies the socket's
 * settings.
 */
export const domainNames: Map<Pointer, DomainName> = new Map()
