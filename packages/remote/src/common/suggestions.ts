import { distanceTo } from './edit-distance.ts'

/**
 * Returns the name among `names` that was probably meant, or undefined if none is similar. Only similar names
 * are passed to `isAllowed`, which can rule them out.
 */
export function findNearestName(
  name: string,
  names: Iterable<string>,
  isAllowed: (name: string) => boolean = () => true,
): string | undefined {
  let best: string | undefined
  let bestDistance = Math.max(2, Math.floor(name.length / 3)) + 1
  const distance = distanceTo(normalizeName(name))
  for (const each of names) {
    const found = distance(normalizeName(each))
    if (found < bestDistance && isAllowed(each)) [best, bestDistance] = [each, found]
  }
  return best
}

function normalizeName(name: string): string {
  return name.slice(0, 64).toLowerCase()
}
