import { boundedText } from '../../common/arguments.ts'
import { invalidType, invalidValue } from '../../common/errors.ts'
import type { Context } from '../../sockets/context/index.ts'
import { ALL_DOMAINS } from '../../zap/domains.ts'
import type { Passwords } from '../../zap/sources.ts'
import type { CurveClients } from './clients.ts'

/** The default time in milliseconds to wait for a handler. */
export const DEFAULT_HANDLER_TIMEOUT_MS = 5000

/**
 * Limits on authentication requests. Clients beyond a limit are temporarily refused (300), and their sockets
 * retry.
 */
export interface AuthenticationLimits {
  /** The maximum number of concurrent handler calls. Default: 1000. */
  pending?: number | undefined
  /**
   * The maximum number of requests per second from each address, which is also the burst size. All IPv6
   * addresses of a `/64` count as one, as do all IPC clients of one user. Default: no limit.
   */
  rate?: number | undefined
}

/** Options of an {@link Authenticator}. Its methods can change the settings later. */
export interface AuthenticatorOptions {
  /** The context whose clients it authenticates. Default: the shared {@link context}. */
  context?: Context | undefined
  /** The ZAP domain that `plain` and `curve` are for; all domains by default. */
  domain?: string | undefined
  /** See {@link Authenticator.allow}. Must not be empty. */
  allow?: string | Iterable<string> | undefined
  /** See {@link Authenticator.deny}. */
  deny?: string | Iterable<string> | undefined
  /** See {@link Authenticator.plain}. */
  plain?: Passwords | undefined
  /** See {@link Authenticator.curve}. */
  curve?: CurveClients | undefined
  /** See {@link Authenticator.limit}. */
  limits?: AuthenticationLimits | undefined
}

/** Selects the sockets that a setting applies to. */
export interface DomainOptions {
  /**
   * The ZAP domain of the sockets. By default, the setting applies to all domains without a setting of their
   * own. That never includes a socket of `curveServer`; to configure such a socket, pass its `zapDomain`.
   */
  domain?: string | undefined
}

/** Options of {@link Authenticator.plain}. */
export interface PlainOptions extends DomainOptions {
  /** Accept a file even if every user of the system can read or change it. Default: false. */
  allowExposed?: boolean | undefined
}

/** Options of {@link Authenticator.use}. */
export interface UseOptions {
  /**
   * The maximum time to wait for the handler, in milliseconds. After that, the client is temporarily refused
   * (300). Default: 5000.
   */
  timeout?: number | undefined
}

/** The number of requests since the authenticator was created, by outcome. */
export interface AuthenticationCounters {
  /** Accepted (200). */
  readonly accepted: number
  /**
   * Temporarily refused (300): by a limit or a handler, or because a handler failed or the allowed clients
   * were unknown.
   */
  readonly later: number
  /** Rejected (400). */
  readonly refused: number
  /** Rejected by a handler with status 500. */
  readonly failed: number
  /** Malformed requests, which cannot have been sent by libzmq. */
  readonly malformed: number
  /** The requests in `later` that were refused because of a limit. */
  readonly limited: number
  /** Decisions that were dropped because their readers were too slow. */
  readonly missed: number
}

const MAX_DOMAIN_BYTES = 255

/** Validates a ZAP domain, and returns it. An empty string means all domains. */
export function checkDomain(name: string, value: unknown, fallback = ALL_DOMAINS): string {
  if (value === undefined) return fallback
  return value === '' ? ALL_DOMAINS : boundedText(name, value, MAX_DOMAIN_BYTES)
}

/** Converts an option with one or more addresses to an iterable. */
export function toAddresses(name: string, value: unknown): Iterable<string> {
  if (value === undefined) return []
  if (typeof value === 'string') return [value]
  if (typeof value === 'object' && value !== null && Symbol.iterator in value)
    return value as Iterable<string>
  throw invalidType(name, 'an address, or an iterable of them', value)
}

/**
 * Like {@link toAddresses}, but rejects an empty list, because an empty allow list would allow every address.
 */
export function toNonEmptyAddresses(name: string, value: unknown): string[] {
  const found = [...toAddresses(name, value)]
  if (value !== undefined && found.length === 0)
    throw invalidValue(name, 'is empty, which would allow every address; if you want that, omit the option')
  return found
}
