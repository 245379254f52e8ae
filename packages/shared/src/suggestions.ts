import { distanceTo } from './edit-distance.ts'

/**
 * Returns the entry of `names` that is most similar to a misspelt name, or undefined if none is similar
 * enough. `isAllowed` can exclude entries; it is called only for similar ones.
 */
export function findNearestName(
  name: string,
  names: Iterable<string>,
  isAllowed: (name: string) => boolean = () => true,
): string | undefined {
  let best: string | undefined
  let bestDistance = Math.max(name.length < 4 ? 1 : 2, Math.floor(name.length / 3)) + 1
  const wanted = normalizeName(name)
  const distance = distanceTo(wanted)
  for (const each of names) {
    const candidate = normalizeName(each)
    const edits = distance(candidate)
    // Two swapped letters count as one edit
    const nameDistance = edits === 2 && sortLetters(candidate) === sortLetters(wanted) ? 1 : edits
    if (nameDistance < bestDistance && isAllowed(each)) [best, bestDistance] = [each, nameDistance]
  }
  return best
}

function normalizeName(name: string): string {
  return name.slice(0, 64).toLowerCase()
}

function sortLetters(name: string): string {
  return [...name].sort().join('')
}
