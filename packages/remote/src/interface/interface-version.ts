import { BadRequest } from '../common/errors.ts'

/**
 * Checks that an interface's version is compatible with the required one. It must have the same major number,
 * and must not be lower.
 *
 * @throws {@link BadRequest}
 */
export function checkVersion(
  { name, version }: { readonly name: string; readonly version: string | null },
  wanted: string,
): void {
  if (version !== null && isCompatible(parseVersion(version), parseVersion(wanted))) return
  const has = version === null ? 'has no version' : `has version ${version}`
  throw new BadRequest(`The interface ${name} ${has} here, but ${wanted.slice(0, 20)} is required`)
}

function parseVersion(version: string): number[] {
  const [, major = '', minor = '0', patch = '0'] = /^(\d+)(?:\.(\d+))?(?:\.(\d+))?$/.exec(version) ?? []
  return [major === '' ? Number.NaN : Number(major), Number(minor), Number(patch)]
}

function isCompatible(
  [major, minor = 0, patch = 0]: number[],
  [wantedMajor, wantedMinor = 0, wantedPatch = 0]: number[],
): boolean {
  if (major !== wantedMajor) return false
  return minor === wantedMinor ? patch >= wantedPatch : minor > wantedMinor
}
