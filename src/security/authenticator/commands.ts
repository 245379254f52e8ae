import { flag, integer } from '../../common/arguments.ts'
import { checkOptionNames } from '../../common/options.ts'
import type { AgentSetting } from '../../raw/zap/commands.ts'
import { checkRange, type Passwords, passwordSource } from '../../zap/sources.ts'
import { curveSource } from './clients.ts'
import {
  type AuthenticationLimits,
  type AuthenticatorOptions,
  checkDomain,
  type PlainOptions,
  toAddresses,
  toNonEmptyAddresses,
} from './options.ts'

/**
 * Validates the arguments of an authenticator, and converts them to commands for its agent, which answers
 * authentication requests in another thread.
 */

const DEFAULT_MAX_PENDING = 1000
const MAX_LIMIT = 1_000_000

/** Returns the commands for the constructor's options. */
export function initialCommands(options: AuthenticatorOptions, domain: string): AgentSetting[] {
  const { allow, deny, plain, curve, limits } = options
  const commands: AgentSetting[] = []
  for (const each of toNonEmptyAddresses('options.allow', allow))
    commands.push({ do: 'allow', address: checkRange(each) })
  for (const each of toAddresses('options.deny', deny))
    commands.push({ do: 'deny', address: checkRange(each) })
  if (plain !== undefined) commands.push(plainCommand(plain, {}, domain))
  if (curve !== undefined && curve !== null)
    commands.push({ do: 'curve', domain, source: curveSource('clients', curve) })
  if (limits !== undefined) commands.push(limitCommand(limits))
  return commands
}

/** Returns the command that sets the PLAIN users. */
export function plainCommand(
  passwords: Passwords | null,
  options: PlainOptions,
  defaultDomain: string,
): AgentSetting {
  checkOptionNames('options', options, ['domain', 'allowExposed'])
  const { domain, allowExposed = false } = options
  const refuseExposed = flag('options.allowExposed', allowExposed) === 0
  const source = passwords === null ? null : passwordSource(passwords, { refuseExposed })
  return { do: 'plain', domain: checkDomain('options.domain', domain, defaultDomain), source }
}

/** Returns the command that sets the limits. */
export function limitCommand(limits: AuthenticationLimits): AgentSetting {
  checkOptionNames('limits', limits, ['pending', 'rate'])
  const pending = integer('limits.pending', limits.pending ?? DEFAULT_MAX_PENDING, 1, MAX_LIMIT)
  const rate = limits.rate === undefined ? Infinity : integer('limits.rate', limits.rate, 1, MAX_LIMIT)
  return { do: 'limit', pending, rate }
}
