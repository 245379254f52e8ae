import { networkInterfaces } from 'node:os'

/** The name of the loopback interface, which differs between systems. */
export const LOOPBACK: string =
  Object.entries(networkInterfaces()).find(([, addresses]) => addresses?.[0]?.internal)?.[0] ?? '127.0.0.1'
