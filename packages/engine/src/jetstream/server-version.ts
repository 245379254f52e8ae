/** Returns whether a version of nats-server is older than `fixed`. An unknown version is not. */
export function isOlder(version: string | undefined, fixed: string): boolean {
  return toNumber(version ?? fixed) < toNumber(fixed)
}

function toNumber(version: string): number {
  return version.split('.', 3).reduce((sum, part) => 1000 * sum + Number.parseInt(part, 10), 0)
}
