import { distanceTo } from './edit-distance.ts'

/**
 * Returns the name among `names` that was probably meant, or undefined if none is similar. Only similar names
 * are passed to `isAllowed`, which can rule them out.
 */
export function nearest(
  name: string,
  names: Iterable<string>,
  mayBe: (name: string) => boolean = () => true,
): string | undefined {
  let best: string | undefined
  let least = Math.max(2, Math.floor(name.length / 3)) + 1
  const distance = distanceTo(comparable(name))
  for (const each of names) {
    const found = distance(comparable(each))
    if (found < least && mayBe(each)) [best, least] = [each, found]
  }
  return best
}

function comparable(name: string): string {
  return name.slice(0, 64).toLowerCase()
}
