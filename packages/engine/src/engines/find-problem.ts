import type { FindOptions } from './find-options.ts'
import type { KnownHost } from './known-host.ts'

/** Describes why a host or a nameserver could not be used. */
export function describeProblem(error: unknown): string {
  if (!(error instanceof Error)) return String(error)
  if (error.name !== 'AccessDenied') return error.message
  return 'it rejected this program. Set the certificate option, and copy the public certificate to its --clients folder'
}

/**
 * Creates the error for a search that found no engines.
 *
 * @param nameserver the reason why no nameserver could be queried, or null if one responded
 */
export function createNotFoundError(
  hosts: readonly KnownHost[],
  nameserver: string | null,
  options: FindOptions,
  time: number,
): Error {
  const problems = hosts.map((host) => `${host.service}: ${host.describeMismatch(options) ?? host.problem}`)
  const none = nameserver ?? 'no hosts are registered. To start one, run: czmq-engine --nameserver ADDRESS'
  const reasons =
    problems.length > 0 ? problems : [`nameserver ${[options.nameserver].flat().join(', ')}: ${none}`]
  return new Error(`No host provided engines to this program within ${time} ms\n  ${reasons.join('\n  ')}`)
}
