import { descriptorCount } from '../../../helpers/system.ts'

/** A socket that may be attacked. */
export interface Target {
  type: string
  mechanism: 'NULL' | 'PLAIN' | 'CURVE'
  address: string
  /** The server's CURVE key, in hexadecimal. */
  serverKey: string
}

/** The state of a victim. */
export interface Health {
  /** Resident memory in bytes. */
  rss: number
  descriptors: number
  /** Unauthorised clients that were accepted, and internal errors. Must be empty. */
  breaches: string[]
  /** The number of messages from insiders, by mechanism. */
  insiders: Record<string, number>
  /** The number of failed handshakes on observed sockets. */
  observed: number
}

/** The user names of honest clients, and of insiders, which authenticate correctly and then attack. */
export const HONEST = 'honest'
export const INSIDER = 'insider'
export const PASSWORDS: ReadonlyMap<string, string> = new Map([
  [HONEST, 'correct horse'],
  [INSIDER, 'battery staple'],
])
/** The message that publishers send, and that no unauthenticated peer may read. */
export const SECRET = 'the secret of the publisher'

export type VictimCommand = 'measure' | 'end'
export type VictimReport = { targets: Target[] } | { health: Health }

export const breaches: string[] = []
export const insiders: Record<string, number> = {}

/** Checks the sender of a message. `known` maps User-Id values to names. */
export function checkSender(
  { mechanism, type }: Pick<Target, 'mechanism' | 'type'>,
  userId: string | null,
  known: ReadonlyMap<string, string>,
): void {
  // libzmq itself sends a publisher the unsubscriptions of disconnected peers
  if (mechanism === 'NULL' || (type === 'XPublisher' && userId === null)) return
  const name = known.get(userId ?? '')
  if (name === INSIDER) insiders[mechanism] = (insiders[mechanism] ?? 0) + 1
  else if (name !== HONEST) recordBreach(`a message of ${userId} over ${mechanism} to ${type}`)
}

export function recordBreach(what: string): void {
  if (breaches.length < 20) breaches.push(what)
}

export function sendReport(news: VictimReport): void {
  process.send?.(news)
}

export function measure(observed: number): Health {
  for (let round = 0; round < 3; round++) globalThis.gc?.()
  const descriptors = descriptorCount()
  return { rss: process.memoryUsage.rss(), descriptors, breaches, insiders, observed }
}
